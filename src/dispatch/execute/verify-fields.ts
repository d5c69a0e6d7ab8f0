// Verifies a change that rolls nothing out, by checking that the object still holds what was written.
import { createsRun } from "../../changes/unwatched-run.ts";
import { fullName, type KubeObject } from "../../core/kube/kube.ts";
import type { Cluster, GoalOutcome, Progress } from "../../core/ports/clusters.ts";
import { type Goal, objectChanges, type Plan } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import { changeSubresource, pathsChangedSince, readFresh } from "./write-change.ts";

type Present = Extract<Goal, { kind: "present" }>;

interface VerifyContext {
  readonly unstablePaths: readonly string[];
  readonly signal: AbortSignal;
  readonly progress: (step: Progress) => void;
}

/** Reached only when the object is there, and every field that the plan set has the value that was approved. */
export async function verifyFields(
  cluster: Cluster,
  plan: Plan,
  goal: Present,
  { unstablePaths, signal, progress }: VerifyContext,
): Promise<GoalOutcome> {
  let last: KubeObject | undefined;
  const found = await cluster.follow(goal, signal, progress, (object) => {
    last = object;
  });
  if (found.kind !== "reached") return found;
  const name = fullName(goal.object);
  const change = objectChanges(plan.changes).find((item) => fullName(item.object) === name);
  if (change === undefined) return { kind: "reached", message: `${name} is there.` };
  const live = last !== undefined && changeSubresource(change) === undefined ? last : await readFresh(cluster, change);
  if (isRefusal(live)) return { kind: "aborted", message: live.message };
  if (live === null) return { kind: "failed", message: `${name} is gone again.` };
  const paths = pathsChangedSince(change, live, unstablePaths);
  const runs = createsRun(change);
  const created = `${name} is created. The bot does not check how it runs: \`/ops describe ${name}\``;
  if (paths.length === 0) return { kind: "reached", message: runs ? created : `${name} is as written.` };
  return { kind: "failed", message: `${name} was written, but somebody changed ${paths.join(", ")} afterwards.` };
}
