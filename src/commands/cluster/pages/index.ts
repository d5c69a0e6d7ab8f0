// Maps kinds to their `describe` summary pages. Other kinds are shown as the object itself.
import { apiVersionOf, type KubeObject, type ObjectRef } from "../../../core/kube/kube.ts";
import type { Part } from "../../../core/messages/message.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { endpointsParts } from "./endpoints.ts";
import { ingressPage } from "./ingress.ts";
import { networkPolicyPage } from "./network-policy.ts";
import { nodePage } from "./node.ts";
import { quotaParts } from "./quota.ts";
import { servicePage } from "./service.ts";

type Page = (cluster: Cluster, object: KubeObject) => Promise<readonly Part[]>;

const pages: ReadonlyMap<string, Page> = new Map<string, Page>([
  ["v1 Node", nodePage],
  ["v1 Service", servicePage],
  ["v1 Endpoints", async (_, object) => endpointsParts(object)],
  ["discovery.k8s.io/v1 EndpointSlice", async (_, object) => endpointsParts(object)],
  ["networking.k8s.io/v1 Ingress", ingressPage],
  ["v1 ResourceQuota", async (_, object) => quotaParts(object)],
  ["networking.k8s.io/v1 NetworkPolicy", networkPolicyPage],
]);

/** Renders the object's page, most important facts first. Returns null for a kind without a page. */
export async function renderPage(
  cluster: Cluster,
  { kind }: ObjectRef,
  object: KubeObject,
): Promise<readonly Part[] | null> {
  const page = pages.get(`${apiVersionOf(kind)} ${kind.kind}`);
  return page === undefined ? null : page(cluster, object);
}
