// Decides when the notice of a problem ends, and whether its workloads have recovered or no longer run.
import { minuteMs } from "../../../../core/time/duration.ts";
import type { Observation } from "../../topic.ts";
import { settledMs, type WatchedWorkload } from "./inspect.ts";
import type { KnownProblem } from "./stored.ts";
import { switchedOffMessage } from "./switched-off.ts";

interface ObserveContext {
  readonly watched: ReadonlyMap<string, WatchedWorkload>;
  readonly now: number;
}

/** A diagnosis may be refused, or name the cause for a while longer. */
const surelyOverMs = 2 * minuteMs;

/**
 * Returns null unless all its workloads are healthy, or fail from another cause that has a notice. `explained` is null
 * while a diagnosis still names its root.
 */
export function findEnding(
  { watched, now }: ObserveContext,
  { root, workloads }: KnownProblem,
  explained: ReadonlySet<string> | null,
) {
  const left = workloads.filter((key) => key === root || explained?.has(key) !== true).map((key) => watched.get(key));
  const moments = left.flatMap((one) => one?.wellSince ?? []);
  if (moments.length < left.length) return null;
  const isDiagnosed = (one: WatchedWorkload | undefined, afterMs: number): boolean =>
    one?.diagnosed?.problems != null && one.diagnosed.at >= (one.wellSince ?? now) + afterMs;
  const isConfirmed = left.every((one) => isDiagnosed(one, settledMs)) && explained !== null;
  // The pods of a release that is gone can't fail again, whatever a diagnosis still says of them.
  const isFixed = left.length > 0 && left.every((one) => one?.isFixed === true && isDiagnosed(one, 0));
  // A workload that is replaced is gone for a moment.
  const isOff = left.length > 0 && left.every((one) => one !== undefined && one.off !== null);
  const endedAt = left.length < workloads.length ? now : Math.max(...moments);
  return { endedAt, overAt: isConfirmed || isFixed ? now : Math.max(...moments) + (isOff ? settledMs : surelyOverMs) };
}

export function endedObservation(
  { watched }: ObserveContext,
  { notice, workloads }: KnownProblem,
  endedAt: number,
): Observation {
  const { key, since, title, about } = notice;
  const ends = workloads.map((workload) => ({ key: workload, off: watched.get(workload)?.off ?? null }));
  const content = ends.some(({ off }) => off !== null) ? switchedOffMessage(title, ends) : { title };
  return { key, since, about, state: "over", endedAt, ...content };
}
