// Finds the Argo Rollouts that run a Deployment's pods because their `workloadRef` names it.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { type Locator, type ObjectRef, typedName } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuseForbidden } from "../../core/refusal.ts";
import { rolloutHash, rolloutResource } from "../argo-rollout.ts";
import { selectorText } from "../selectors/text.ts";
import type { Live } from "./live.ts";

export const isDeployment = ({ kind }: Locator): boolean => kind.group === "apps" && kind.kind === "Deployment";

export const hasOwnPods = (deployment: Json): boolean => numberAt(deployment, 1, "spec", "replicas") > 0;

export function refersTo(rollout: Live, deployment: Locator): boolean {
  const workloadRef = at(rollout.object, "spec", "workloadRef");
  return (
    rollout.ref.namespace === deployment.namespace &&
    textAt(workloadRef, "kind") === "Deployment" &&
    textAt(workloadRef, "name") === deployment.name
  );
}

/**
 * Lists a namespace's Rollouts that have a `workloadRef`. A cluster without the CRD costs no call: discovery is cached.
 */
export async function listReferringRollouts(
  cluster: Pick<Cluster, "info" | "kinds" | "list">,
  namespace: string | null,
  reader: Pick<Cluster, "list"> = cluster,
): Promise<readonly Live[] | Refusal> {
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return kinds;
  const kind = kinds.find(({ resource, group }) => `${resource}.${group}` === rolloutResource);
  if (kind === undefined) return [];
  const found: Live[] = [];
  let from: string | undefined;
  do {
    const page = await reader.list({ kind, namespace, limit: 500, ...(from === undefined ? {} : { from }) });
    if (isRefusal(page)) return page;
    for (const object of page.items.filter((item) => at(item, "spec", "workloadRef") !== undefined)) {
      const [name, uid] = [textAt(object, "metadata", "name"), textAt(object, "metadata", "uid")];
      found.push({ object, ref: { cluster: cluster.info.name, kind, namespace, name, uid } });
    }
    from = page.next;
  } while (from !== undefined);
  return found;
}

/**
 * Detects a Rollout for a person who may not list Rollouts, by its ReplicaSets, which carry the labels of the
 * Deployment's template. Returns `unknown` if those can't be listed either and the Deployment has its own pods.
 */
export async function checkWithoutRollouts(
  cluster: Cluster,
  { ref, object }: Live,
): Promise<"none" | "unknown" | Refusal> {
  const kind = await cluster.kindOf("replicasets.apps");
  const labelSelector = [selectorText(at(object, "spec", "selector")), rolloutHash].filter(Boolean).join(",");
  const sets = isRefusal(kind) ? kind : await cluster.list({ kind, namespace: ref.namespace, labelSelector, limit: 1 });
  if (isRefusal(sets) && sets.code !== "cluster-forbids") return sets;
  if (isRefusal(sets)) return hasOwnPods(object) ? "unknown" : refuseUnlisted(ref, "A Rollout");
  const [set] = sets.items;
  if (set === undefined) return "none";
  return refuseUnlisted(ref, `Rollout ${textAt(listAt(set, "metadata", "ownerReferences")[0], "name")}`.trim());
}

function refuseUnlisted(ref: ObjectRef, rollout: string): Refusal {
  return refuseForbidden(
    `${rollout} may run the pods of ${typedName(ref)}. You may not list Rollouts in ${ref.namespace}, so the bot could not verify the result.`,
    `Ask a cluster admin for get, list and watch on ${rolloutResource}. Your access: \`/ops whoami\``,
  );
}
