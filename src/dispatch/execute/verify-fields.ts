// Verifies a change that rolls nothing out, by checking that the object still holds what was written.
import type { V1Job } from "@kubernetes/client-node";
import { memoizeWeak } from "../../core/async/memoize.ts";
import { at, type Kube } from "../../core/kube/fields.ts";
import { fullName, type KubeObject, resourceName } from "../../core/kube/kube.ts";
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
  const name = fullName(goal.object);
  if (found.kind === "aborted" && !signal.aborted && (await isUnreadableSecret(cluster, goal)))
    return { kind: "reached", message: `${name} was stored as approved. The bot may not read it back.` };
  if (found.kind !== "reached") return found;
  const change = changesByName(plan).get(name)?.[0];
  if (change === undefined) return { kind: "reached", message: `${name} is there.` };
  const live = last !== undefined && changeSubresource(change) === undefined ? last : await readFresh(cluster, change);
  if (isRefusal(live)) return { kind: "aborted", message: live.message };
  if (live === null) return { kind: "failed", message: `${name} is gone again.` };
  const paths = pathsChangedSince(change, live, unstablePaths);
  if (paths.length > 0)
    return { kind: "failed", message: `${name} was written, but somebody changed ${paths.join(", ")} afterwards.` };
  const isSuspended = plan.isManifest === true && resourceName(goal.object) === "jobs.batch" && isSuspendedJob(live);
  if (!isSuspended) return { kind: "reached", message: `${name} is as written.` };
  const message = `Job ${goal.object.name} is suspended, so the bot did not wait for it.`;
  return { kind: "reached", message, facts: { isUnverified: true } };
}

const changesByName = memoizeWeak(({ changes }: Plan) =>
  Map.groupBy(objectChanges(changes), ({ object }) => fullName(object)),
);

const isSuspendedJob = (job: Kube<V1Job>): boolean => at(job, "spec", "suspend") === true;

/** A role may create a Secret without the right to read it. The answer to the write was compared with the plan. */
async function isUnreadableSecret(cluster: Cluster, { object }: Present): Promise<boolean> {
  if (resourceName(object) !== "secrets") return false;
  const read = await cluster.readToWrite(object);
  return isRefusal(read) && read.code === "cluster-forbids";
}
