// Matches the causes with the channel's notices: which are new, which refine a notice, and which notices are over.
import { notice as oneLineMessage } from "../../../../core/messages/notice.ts";
import type { Notice } from "../../../../core/records/watch.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import type { Observation } from "../../topic.ts";
import { type Cause, mergeCauses } from "./causes.ts";
import { endedObservation, findEnding } from "./ending.ts";
import { isLaterRelease } from "./failed-release.ts";
import { causeImpact, symptomKinds } from "./impact.ts";
import type { WatchedWorkload } from "./inspect.ts";
import { type ClusterContext, renderProblem } from "./message.ts";
import { type KnownProblem, readStored, type StoredProblem } from "./stored.ts";
import { parseWorkloadKey, workloadKey } from "./workload-key.ts";

/** Workloads fail for a while after their cause is gone: the kubelet waits up to five minutes before it tries again. */
const recoveryMs = { one: minuteMs, several: 6 * minuteMs };
/** A problem that began this shortly before a cause ended is not part of that recovery. */
const freshMs = 30_000;
/** A deeper cause began before its effects. Clocks differ, and events come late. */
const sameOnsetMs = 2 * minuteMs;

export interface ObserveContext extends ClusterContext {
  readonly watched: ReadonlyMap<string, WatchedWorkload>;
  readonly notices: readonly Notice[];
  readonly now: number;
}

export function observe(context: ObserveContext): { readonly observations: Observation[]; readonly againAt: number } {
  const { watched, notices, now } = context;
  const causes = mergeCauses(watched);
  const currentRoots = new Set(causes.map(({ root }) => root));
  const open = notices.filter(({ state }) => state === "open").map((notice) => ({ ...readStored(notice), notice }));
  const observed = new Map<string, Observation>();
  /** The workloads whose failure is explained by a cause that has a notice. */
  const explained = new Set<string>();
  const recheckTimes: number[] = [];
  const post = (cause: Cause, problem: KnownProblem | undefined): void => {
    const observation = openObservation(context, cause, problem);
    observed.set(observation.key, observation);
    for (const key of cause.failing) explained.add(key);
  };
  const isUnmatched = ({ root, notice }: KnownProblem): boolean => !currentRoots.has(root) && !observed.has(notice.key);
  const outlived = new Set<KnownProblem>();
  for (const cause of causes.filter(({ failing }) => failing.length > 0)) {
    const superseded = open.filter(
      (problem) => (problem.root === cause.root || isUnmatched(problem)) && isLaterRelease(cause.release, problem),
    );
    if (superseded.length > 0 && !cause.isConfirmed) continue;
    for (const { notice } of superseded) observed.set(notice.key, supersededObservation(notice));
    const sameRoot = open.find((problem) => problem.root === cause.root && !superseded.includes(problem));
    if (sameRoot !== undefined) post(cause, sameRoot);
    if (sameRoot !== undefined || !cause.isConfirmed) continue;
    const earlier = open.filter(
      (problem) => isUnmatched(problem) && problem.workloads.some((key) => cause.failing.includes(key)),
    );
    const parentProblem = earlier.find(({ workloads }) => workloads.includes(cause.root));
    if (parentProblem === undefined) {
      const refined = earlier.find(({ notice }) => (cause.since ?? 0) <= notice.since + sameOnsetMs);
      post(cause, refined);
      continue;
    }
    const [outlivedAt, isAlone] = [parentProblem.outlivedAt ?? now, parentProblem.workloads.length === 1];
    const recoveredAt = outlivedAt + (isAlone ? recoveryMs.one : recoveryMs.several);
    if ((cause.since ?? 0) > outlivedAt - freshMs) post(cause, undefined);
    else if (now >= recoveredAt) post(cause, isAlone ? parentProblem : undefined);
    else {
      outlived.add(parentProblem);
      recheckTimes.push(recoveredAt);
    }
  }
  for (const problem of open.filter(({ notice }) => !observed.has(notice.key))) {
    const { notice, ...stored } = problem;
    const { key, since, title, about, message } = notice;
    const end = findEnding(context, problem, currentRoots.has(problem.root) ? null : explained);
    if (end !== null && end.overAt <= now)
      observed.set(key, endedObservation(context, problem, Math.max(since, end.endedAt)));
    else if (end !== null) recheckTimes.push(end.overAt);
    else if (outlived.has(problem) && problem.outlivedAt === null && message !== null)
      observed.set(key, { key, since, title, about, message, state: "open", data: { ...stored, outlivedAt: now } });
  }
  return { observations: [...observed.values()], againAt: Math.min(...recheckTimes) };
}

function supersededObservation({ key, since, title, about }: Notice): Observation {
  const message = oneLineMessage("info", [`Replaced by a release that fails too: ${title}`]);
  return { key, since, title, about, message, state: "over" };
}

function openObservation(context: ObserveContext, cause: Cause, problem: KnownProblem | undefined): Observation {
  const { watched, cluster } = context;
  const { key, since } = problem?.notice ?? noticeOrigin(context, cause);
  const workloads = [...new Set([...(problem?.workloads ?? []), ...cause.failing])].sort();
  const aliases = workloads.flatMap((workload) => watched.get(workload)?.alias ?? []);
  // An incident about the root, such as a node or a database, is the place for its effects too.
  const root = [workloadKey(cause.problems[0].object)].filter((name) => name === cause.root);
  const about = [...new Set([...root, ...workloads, ...aliases])].map((name) => ({
    cluster,
    ...parseWorkloadKey(name),
  }));
  const data: StoredProblem = {
    root: cause.root,
    workloads,
    outlivedAt: null,
    release: cause.release ?? problem?.release ?? null,
    symptoms: symptomKinds(cause),
  };
  // A deeper cause of the same symptoms is the same problem, better explained.
  const isRefined =
    problem !== undefined &&
    problem.root !== cause.root &&
    problem.outlivedAt === null &&
    (problem.symptoms.length === 0 || problem.symptoms.some((kind) => data.symptoms.includes(kind)));
  const impact = { ...causeImpact(cause, watched, context.now), isRefined };
  return { key, state: "open", since, about, data, impact, ...renderProblem(context, cause, workloads, since) };
}

/** A cause that comes back takes its earlier key, so that it counts as a flap, unless a later release has brought it. */
function noticeOrigin({ notices, watched, now }: ObserveContext, cause: Cause): Pick<Notice, "key" | "since"> {
  const { root, failing, since, release } = cause;
  const before = notices.filter((notice) => readStored(notice).root === root).toSorted((a, b) => b.since - a.since)[0];
  if (
    release !== null &&
    before !== undefined &&
    isLaterRelease(cause.release, { ...readStored(before), notice: before })
  )
    return { key: `${root} release ${release.revision}`, since: Math.min(now, Math.max(release.at, since ?? 0)) };
  const seenSince = Math.min(now, ...failing.map((key) => watched.get(key)?.trouble?.since ?? now));
  // The events that date a cause also cover its earlier occurrences.
  const began = since !== null && since >= (before?.endedAt ?? 0) ? Math.min(since, now) : seenSince;
  const isTaken = notices.some(({ key, state }) => key === root && state === "open");
  return { key: before?.key ?? (isTaken ? `${root} ${began}` : root), since: began };
}
