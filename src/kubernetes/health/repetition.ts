// Judges the short episodes in the past of a workload's pods: one is noted, and those that repeat are a failure.
import type { PodHistory, RestartedContainer } from "../../core/kube/pod-past.ts";
import { dayMs, hourMs, minuteMs } from "../../core/time/duration.ts";
import { endsAtOnce } from "./container-trouble.ts";
import { firstEndTime, isLost, keepsEndingUntil, runLengthMs } from "./containers.ts";
import type { Symptom } from "./symptom.ts";

export interface Episodes {
  readonly pasts: readonly PodHistory[];
  /** How many pods the workload is meant to have. */
  readonly desired: number;
  readonly now: number;
}

/** The watch caches have all the input, so a watch can use this without a call to the cluster. */
export const repetitionSymptoms = (episodes: Episodes): readonly Symptom[] => [
  ...restartSymptoms(episodes),
  ...evictionSymptoms(episodes),
  ...episodes.pasts.flatMap((past) => flappingSymptoms(past, episodes.now)),
];

/** Whether anything in the pod's past can still count, alone or with what happens to other pods. */
export const isStillRelevant = ({ restarted, eviction, unreadyAt }: PodHistory, now: number): boolean =>
  restarted.some((item) => now < Math.max(endTime(item) + hourMs, keepsEndingUntil(item, item.lastEnd))) ||
  (eviction !== null && now - eviction.at < hourMs) ||
  unreadyAt.some((at) => now - at < flapping.withinMs);

/** The shortest quiet time after which a symptom counts as recovering. */
const minQuietMs = 2 * minuteMs;

/** A symptom counts until `countsUntil`, but is failing only until its next occurrence is overdue. */
function symptomLevel(now: number, overdueAt: number, countsUntil: number): Pick<Symptom, "level" | "failsUntil"> {
  const failsUntil = Math.min(overdueAt, countsUntil);
  if (now < failsUntil) return { level: "failing", failsUntil };
  return { level: now < countsUntil ? "recovering" : "noted" };
}

const podFields = ({ pod, revision }: PodHistory) => ({ pod, revision, container: "", isPresent: false });
const endTime = ({ lastEnd }: RestartedContainer): number => lastEnd.finishedAt ?? 0;

function restartSymptoms({ pasts, desired, now }: Episodes): readonly Symptom[] {
  const isKilled = (container: RestartedContainer): boolean =>
    container.lastEnd.reason === "OOMKilled" && now - endTime(container) < hourMs;
  const killed = Map.groupBy(
    pasts.flatMap(({ restarted }) => restarted.filter(isKilled)),
    ({ name }) => name,
  );
  // One kill each in half of the pods is the same fault as two kills in one.
  const isWidespread = (container: RestartedContainer): boolean =>
    isKilled(container) && (killed.get(container.name)?.length ?? 0) >= Math.max(2, desired / 2);
  return pasts.flatMap((past) =>
    past.restarted.flatMap((item): readonly Symptom[] => {
      const { name: container, restarts: count, lastEnd } = item;
      const { reason, exitCode } = lastEnd;
      const isHarmless = isLost(lastEnd) || (exitCode === 0 && reason !== "OOMKilled" && !endsAtOnce(item, lastEnd));
      const until = isHarmless
        ? 0
        : Math.max(keepsEndingUntil(item, lastEnd), isWidespread(item) ? endTime(item) + hourMs : 0);
      if (now >= Math.max(until, endTime(item) + dayMs)) return [];
      const overdueAt = Math.max(item.runsSince ?? 0, endTime(item)) + Math.max(minQuietMs, 2 * runLengthMs(lastEnd));
      const kind = isLost(lastEnd) ? "node-restart" : reason === "OOMKilled" ? "out-of-memory" : "restarts";
      const since = count <= 1 ? endTime(item) : firstEndTime({ ...item, waits: "" });
      return [
        {
          ...podFields(past),
          ...symptomLevel(now, overdueAt, until),
          kind,
          container,
          reason,
          count,
          since,
          lastAt: endTime(item),
        },
      ];
    }),
  );
}

const burstMs = 5 * minuteMs;

/** Uses the times of the last hour. One shortage on a node ends several pods at once, but a pod's own limit does not. */
export const areRepeated = (times: readonly number[], cause: "own-limit" | "node"): boolean =>
  cause === "own-limit" ? times.length >= 2 : times.length >= 3 && Math.max(...times) - Math.min(...times) > burstMs;

function evictionSymptoms({ pasts, now }: Episodes): readonly Symptom[] {
  const all = pasts.flatMap((past) =>
    past.eviction !== null && now - past.eviction.at < hourMs ? [{ ...past.eviction, past }] : [],
  );
  return [...Map.groupBy(all, (item) => (item.isOverOwnLimit ? "own-limit" : "node"))].flatMap(([cause, group]) => {
    const times = group.map(({ at }) => at).sort((a, b) => a - b);
    const last = Math.max(...times);
    const gaps = times.slice(1).map((at, index) => at - (times[index] ?? at));
    // Pods that started together reach their limit together, so their age predicts when their successors will.
    const ages = cause === "own-limit" ? group.map(({ ranMs }) => ranMs) : [];
    const overdueAt = last + Math.max(burstMs, 2 * Math.max(0, ...gaps, ...ages));
    const lastThatRepeats = times.findLast((_, index) => areRepeated(times.slice(index), cause));
    const level = symptomLevel(now, overdueAt, lastThatRepeats === undefined ? 0 : lastThatRepeats + hourMs);
    return group.map(
      ({ past, at }): Symptom => ({
        ...podFields(past),
        ...level,
        kind: "evicted",
        reason: "Evicted",
        count: 1,
        since: at,
        lastAt: at,
      }),
    );
  });
}

/** This many losses of readiness within this time count as flapping. */
export const flapping = { times: 3, withinMs: 15 * minuteMs };

function flappingSymptoms(past: PodHistory, now: number): readonly Symptom[] {
  const last = past.unreadyAt.at(-1) ?? 0;
  const times = past.unreadyAt.filter((at) => last - at < flapping.withinMs);
  const [since = last] = times;
  if (times.length === 0 || now - last >= flapping.withinMs) return [];
  const overdueAt = last + Math.max(minQuietMs, (2 * (last - since)) / Math.max(1, times.length - 1));
  const level = symptomLevel(now, overdueAt, times.length >= flapping.times ? overdueAt : 0);
  const kind = times.length === 1 ? "not-ready" : "flapping";
  return [{ ...podFields(past), ...level, kind, reason: "", count: times.length, since, lastAt: last }];
}
