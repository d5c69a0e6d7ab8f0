// Rates how bad a cause is, so that the notices can tell a new problem from one that the channel knows.
import type { Impact } from "../../topic.ts";
import type { Cause } from "./causes.ts";
import type { WatchedWorkload } from "./inspect.ts";
import { workloadKey } from "./workload-key.ts";

/** Returns 2 if no pod is serving, 1 if at most a quarter are, and otherwise 0. */
const outageLevel = (serving: number, desired: number): number =>
  desired === 0 || serving > desired / 4 ? 0 : serving > 0 ? 1 : 2;

export function causeImpact(
  { root, problems, failing }: Cause,
  watched: ReadonlyMap<string, WatchedWorkload>,
  now: number,
): Impact {
  // Diagnoses of several targets may each count the same workload.
  const all = problems.flatMap(({ harms }) => harms).filter((harm) => failing.includes(workloadKey(harm.workload)));
  const harms = [...Map.groupBy(all, ({ workload }) => workloadKey(workload)).values()];
  const pods = harms.map((group) => new Set(group.flatMap((harm) => harm.pods)).size);
  // For a root such as a node or a Secret, symptoms change as the cluster reacts, so the slug is used instead.
  const causes = problems.flatMap(({ slug, symptoms, workloads, waitMs }) => {
    if (waitMs > 0) return [[]];
    if (!workloads.some((workload) => workloadKey(workload) === root)) return [[slug]];
    return symptoms.length > 0 ? symptoms : [[]];
  });
  return {
    causes,
    level: Math.max(0, ...all.map(({ inService, desired }) => outageLevel(inService, desired))),
    expectedLevel: Math.max(0, ...all.map(({ ready, desired }) => outageLevel(ready, desired))),
    count: pods.reduce((sum, count) => sum + count, 0),
    isIntermittent: failing.every((key) => now < (watched.get(key)?.trouble?.intermittentUntil ?? 0)),
  };
}

/** Lists the kinds of symptom that the pods of a cause show. It is empty for a cause that is only a hint. */
export const symptomKinds = ({ problems }: Cause): readonly string[] =>
  [
    ...new Set(
      problems.flatMap(({ symptoms, waitMs }) => (waitMs > 0 ? [] : symptoms.flatMap(([kind]) => kind ?? []))),
    ),
  ].sort();
