// Asks the cluster's relations what a workload uses, and which workload a Service, a route or an owner reaches.

import { at, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { appKinds } from "../../core/kube/gitops-app.ts";
import { type KubeObject, labelsOf, singularOf } from "../../core/kube/kube.ts";
import { podOf } from "../../kubernetes/affected/workloads.ts";
import { listReferences } from "../../kubernetes/relations/references.ts";
import { listRouteBackends, ofDestination } from "../../kubernetes/relations/route-backends.ts";
import { selectsTemplate } from "../../kubernetes/relations/service-pods.ts";
import { claimPrefixes, ordinalIn } from "../../kubernetes/relations/stateful-names.ts";
import { selectorMatches } from "../../kubernetes/selectors/matches.ts";
import type { ObjectName } from "./read-objects.ts";

/** A volume that no container mounts counts too. So do the claims of a StatefulSet's pods that it has scaled away. */
export function isUsed(workload: KubeObject, kind: string, name: string): boolean {
  const isOfPod = kind === claimKind && claimPrefixes(workload).some((prefix) => ordinalIn(name, prefix) !== null);
  return isOfPod || namesUsed(workload, kind).includes(name);
}

/** Whether it uses any object of this kind. */
export function usesKind(workload: KubeObject, kind: string): boolean {
  return namesUsed(workload, kind).length > 0 || (kind === claimKind && claimPrefixes(workload).length > 0);
}

const claimKind = "persistentvolumeclaim";

function namesUsed(workload: KubeObject, kind: string): readonly string[] {
  return listReferences(podOf(workload)).flatMap(({ resource, name }) => (singularOf(resource) === kind ? name : []));
}

/** For a Certificate or an ExternalSecret. */
export const writtenSecret = (source: KubeObject): string =>
  textAt(source, "spec", "secretName") ||
  textAt(source, "spec", "target", "name") ||
  textAt(source, "metadata", "name");

/** For a Service or a PodDisruptionBudget. A Service of any type counts, since it keeps its selector. */
export function selectsPods(object: KubeObject, workload: KubeObject): boolean {
  const selector = at(object, "spec", "selector");
  const template = podOf(workload);
  if (object.kind !== "Service") return selectorMatches(selector, labelsOf(template));
  return selectsTemplate({ spec: { selector: mapAt(selector) } }, template, textAt(workload, "metadata", "name"));
}

export const routeKinds = [
  ...["httproute", "grpcroute", "tcproute", "tlsroute"].map((kind) => `${kind}.gateway.networking.k8s.io`),
  ...["virtualservice", "destinationrule"].map((kind) => `${kind}.networking.istio.io`),
  "ingress.networking.k8s.io",
];

/** The Services of its own namespace that a route or a DestinationRule names, also those that get no requests now. */
export function backendServices(route: KubeObject): readonly string[] {
  const backends = [...listRouteBackends(route), ofDestination(route, route.spec)];
  const own = backends.filter(
    ({ namespace, name }) => name !== "" && namespace === textAt(route, "metadata", "namespace"),
  );
  return [...new Set(own.map(({ name }) => name))];
}

/** An operator's resource that owns the workload, or the Flux app that its labels name. */
export function isManagedBy(workload: KubeObject, { kind, name }: ObjectName): boolean {
  const isOwner = listAt(workload, "metadata", "ownerReferences").some(
    (owner) => at(owner, "name") === name && textAt(owner, "kind").toLowerCase() === kind.split(".")[0],
  );
  const app = Object.values(appKinds).find(({ resource, group }) => singularOf(`${resource}.${group}`) === kind);
  return isOwner || (app !== undefined && labelsOf(workload)[`${app.group}/name`] === name);
}
