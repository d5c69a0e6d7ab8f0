// Finds the pods and endpoints behind a Service, with the person's rights.
import type { JsonObject } from "../../core/json/json.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuseForbidden } from "../../core/refusal.ts";
import { selectorText } from "../selectors/text.ts";
import { createLister } from "./list.ts";
import type { Live } from "./live.ts";

type Found = Promise<readonly Live[] | Refusal>;

/** Lists in the object's namespace. A partial list proves nothing, so it is refused. */
export async function listInNamespace(
  cluster: Cluster,
  { namespace }: ObjectRef,
  resource: string,
  matchLabels?: JsonObject,
): Found {
  const list = await createLister(cluster, namespace);
  if (isRefusal(list)) return list;
  const { items, gaps } = await list(resource, matchLabels && { labelSelector: selectorText({ matchLabels }) });
  return gaps.length === 0
    ? items
    : refuseForbidden(`The bot can't list ${gaps[0]}`, "See who you are there: `/ops whoami`");
}

export const podsWith = (cluster: Cluster, service: ObjectRef, selector: JsonObject): Found =>
  listInNamespace(cluster, service, "pods.", selector);

export const listSlices = (cluster: Cluster, service: ObjectRef): Found =>
  listInNamespace(cluster, service, "endpointslices.discovery.k8s.io", { "kubernetes.io/service-name": service.name });
