// Verifies a change that rolls nothing out, by checking that the object still holds what was written.
import { fullName } from "../../core/kube/kube.ts";
import type { Cluster, GoalOutcome } from "../../core/ports/clusters.ts";
import { type Goal, objectChanges, type Plan } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import { pathsChangedSince, readFresh } from "./write-change.ts";

type Present = Extract<Goal, { kind: "present" }>;

/** After the object was found: reached only when every field that the plan set has the value that was approved. */
export async function verifyFields(
  cluster: Cluster,
  plan: Plan,
  goal: Present,
  unstablePaths: readonly string[],
): Promise<GoalOutcome> {
  const name = fullName(goal.object);
  const change = objectChanges(plan.changes).find((one) => fullName(one.object) === name);
  if (change === undefined) return { kind: "reached", says: `${name} is there.` };
  const live = await readFresh(cluster, change);
  if (isRefusal(live)) return { kind: "aborted", says: live.message };
  if (live === null) return { kind: "failed", says: `${name} is gone again.` };
  const paths = pathsChangedSince(change, live, unstablePaths);
  if (paths.length === 0) return { kind: "reached", says: `${name} is as written.` };
  return { kind: "failed", says: `${name} was written, but somebody changed ${paths.join(", ")} afterwards.` };
}
