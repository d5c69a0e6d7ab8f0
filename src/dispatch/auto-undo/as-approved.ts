// Checks that the plan of an undo that is due is the one that was approved with its change.

import { differenceFromInverse, ownerUndoDigest } from "../../changes/inverse.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { Ports } from "../../core/ports/index.ts";
import type { Store } from "../../core/ports/store.ts";
import type { Plan } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { checkStillWorse, checkUndoFits } from "./check.ts";

export const notAsApproved = refuse("plan-drifted", "The undo would now do something else than was approved.", "");

/** `change` is the request that `undo` undoes. */
export async function checkAsApproved(ports: Ports, change: Request | null, undo: Plan): Promise<Refusal | null> {
  const approved = change?.plan.undoIfWorse;
  if (change === null || approved === undefined) return notAsApproved;
  if (approved.byOwner === undefined) return undo.digest === approved.digest ? null : notAsApproved;
  const [[applied], [planned, more]] = [change.plan.changes, undo.changes];
  if (applied === undefined || planned === undefined || more !== undefined) return notAsApproved;
  if (ownerUndoDigest(approved, planned) !== approved.digest)
    return { ...notAsApproved, message: differenceFromInverse(applied, planned) ?? notAsApproved.message };
  if (applied.kind !== "commit") return null;
  const landed = change.execution?.commit?.landed?.id;
  if (landed === undefined || ports.commitUndos === undefined) return notAsApproved;
  return ports.commitUndos.checkUntouched(ports.clusters, applied, landed);
}

/** Runs each time that an undo's request is planned again: before its claim, its commit and its merge. */
export async function checkUndoAgain(
  { store, ports, clusters }: { readonly store: Store; readonly ports: Ports; readonly clusters: Clusters },
  { plan: approved, undoes }: Request,
  plan: Plan | Refusal,
): Promise<Plan | Refusal> {
  if (undoes === undefined) return plan;
  // The executor compares the digest of a direct undo itself.
  const isOwned = undoes.left.object !== undefined && !isRefusal(plan);
  const differs = isOwned ? await checkAsApproved(ports, await store.requests.get(undoes.request), plan) : null;
  // This runs after planning, so that a change in between is either seen here or fails the plan's guard.
  const unfit = await checkUndoFits(clusters, approved, undoes.left);
  return unfit ?? differs ?? checkStillWorse(await store.requests.get(undoes.request)) ?? plan;
}
