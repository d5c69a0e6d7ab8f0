// Finds Argo Rollouts by name, in clusters that have the kind.

import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster, TargetQuery } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { rolloutResource } from "../argo-rollout.ts";
import { isRollout } from "./rollouts.ts";

/** Costs no call: discovery is cached. Also true where it fails, so that the next read says why. */
export async function hasRollouts(cluster: Cluster): Promise<boolean> {
  const kinds = await cluster.kinds();
  return isRefusal(kinds) || kinds.some((kind) => isRollout({ kind }));
}

/** Empty where they can't be listed. */
export async function findRollouts(cluster: Cluster | null, words: TargetQuery): Promise<readonly ObjectRef[]> {
  if (cluster === null || !(await hasRollouts(cluster))) return [];
  const found = await cluster.find(words, [rolloutResource]);
  return isRefusal(found) ? [] : found;
}
