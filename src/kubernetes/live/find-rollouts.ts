// Finds Argo Rollouts by name, in clusters that have the kind.

import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster, TargetQuery } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { rolloutResource } from "../argo-rollout.ts";
import { isRollout } from "./rollouts.ts";

/** Makes no call, because discovery is cached. It is also true if discovery fails, so that the next read says why. */
export async function hasRollouts(cluster: Cluster): Promise<boolean> {
  const kinds = await cluster.kinds();
  return isRefusal(kinds) || kinds.some((kind) => isRollout({ kind }));
}

/** Returns none if they can't be listed. */
export async function findRollouts(cluster: Cluster | null, query: TargetQuery): Promise<readonly ObjectRef[]> {
  if (cluster === null || !(await hasRollouts(cluster))) return [];
  const found = await cluster.find(query, [rolloutResource]);
  return isRefusal(found) ? [] : found;
}
