// Rates how bad a cause is, so that the notices can tell a new problem from one that the channel knows.
import type { Impact } from "../../topic.ts";
import type { Cause } from "./causes.ts";
import type { WatchedWorkload } from "./inspect.ts";
import { workloadKey } from "./workload-key.ts";

/** 2: no pod serves. 1: at most a quarter of them do. */
const outageLevel = (serving: number, desired: number): number =>
  desired === 0 || serving > desired / 4 ? 0 : serving > 0 ? 1 : 2;

export function causeImpact(
  { root, problems, failing }: Cause,
  watched: ReadonlyMap<string, WatchedWorkload>,
  now: number,
): Impact {
  // Diagnoses of several targets may each count the same workload.
  const all = problems.flatMap(({ harms }) => harms).filter((one) => failing.includes(workloadKey(one.workload)));
  const harms = [...Map.groupBy(all, ({ workload }) => workloadKey(workload)).values()];
  const pods = harms.map((alike) => new Set(alike.flatMap((one) => one.pods)).size);
  // The symptoms behind a node or a Secret change as the cluster reacts to it.
  const causes = problems.flatMap(({ slug, symptoms, workloads, waitMs }) => {
    if (waitMs > 0) return [[]];
    if (!workloads.some((workload) => workloadKey(workload) === root)) return [[slug]];
    return symptoms.length > 0 ? symptoms : [[]];
  });
  return {
    causes,
    level: Math.max(0, ...all.map(({ inService, desired }) => outageLevel(inService, desired))),
    expectedLevel: Math.max(0, ...all.map(({ ready, desired }) => outageLevel(ready, desired))),
    count: pods.reduce((sum, one) => sum + one, 0),
    isIntermittent: failing.every((key) => now < (watched.get(key)?.trouble?.intermittentUntil ?? 0)),
  };
}

/** What the pods of a cause show, without details. Empty for a hint. */
export const symptomKinds = ({ problems }: Cause): readonly string[] =>
  [
    ...new Set(
      problems.flatMap(({ symptoms, waitMs }) => (waitMs > 0 ? [] : symptoms.flatMap(([kind]) => kind ?? []))),
    ),
  ].sort();
