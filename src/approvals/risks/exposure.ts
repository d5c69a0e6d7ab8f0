// Finds network exposure risks in changes to Services, ingresses, routes and network policies.

import type { V1Ingress, V1NetworkPolicy, V1Service } from "@kubernetes/client-node";
import { routesOnlyToServices } from "../../changes/opened-routes.ts";
import { sameJson } from "../../core/json/digest.ts";
import type { Json } from "../../core/json/json.ts";
import { type Kube, listAt, mapAt, textAt } from "../../core/kube/fields.ts";
import { resourceName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { formatList } from "../../core/text/format-list.ts";
import { catalogueEffects } from "./catalogue/index.ts";
import { changesField, isKind, type KubeChange, nameOf, type RiskFamily, readStrings, riskFact } from "./fact.ts";
import { describeOpening, describeRerouting } from "./openings.ts";

export const exposureRisks: RiskFamily = (change) => {
  if (isKind(change, "", "Service")) return serviceRisks(change);
  if (isNetworkPolicy(change)) return networkPolicyRisks(change);
  return isIngressOrRoute(change) ? ingressRisks(change) : [];
};

/** Whether traffic from outside comes in by this object after the change. */
export function isEntrance(change: PreviewedChange): boolean {
  if (isKind(change, "", "Service")) return describeExposure(change.after) !== null;
  return isIngressOrRoute(change) || catalogueEffects(change.object.kind)?.includes("entrance") === true;
}

/** Rules match any change of its `spec`, also one that opens nothing. */
function ingressRisks(change: KubeChange<V1Ingress>): readonly RiskFact[] {
  if (change.operation === "delete" || !changesField(change, "spec")) return [];

  const opening = describeOpening(change);
  if (opening === null && changesOnlyPaths(change))
    return [riskFact("network-exposure", "medium", `${nameOf(change)} changes its paths, and opens none.`, change)];

  return [riskFact("network-exposure", "high", `${nameOf(change)} ${opening ?? describeRerouting(change)}.`, change)];
}

/** Any other field may open more, such as the class, TLS or a route's filters. */
function changesOnlyPaths(change: KubeChange<V1Ingress>): boolean {
  const { before, after } = change;
  // An embedded Ingress has the resource of the object around it. Its risk must stay high to stay in the digest.
  if (after === null || resourceName(change.object) !== "ingresses.networking.k8s.io") return false;

  const withoutRules = (ingress: Kube<V1Ingress> | null): Json => ({ ...mapAt(ingress, "spec"), rules: null });
  return sameJson(withoutRules(before), withoutRules(after)) && routesOnlyToServices(after);
}

/** A Service that is already exposed is reported only if its exposure or its target changes. */
function serviceRisks(change: KubeChange<V1Service>): readonly RiskFact[] {
  const exposure = describeExposure(change.after);
  const isSame = (["type", "externalIPs", "ports", "selector", "loadBalancerSourceRanges"] as const).every(
    (field) => !changesField(change, "spec", field),
  );
  if (exposure === null || isSame) return [];
  return [riskFact("network-exposure", "high", `${nameOf(change)} ${exposure}.${describeSources(change)}`, change)];
}

function describeSources(change: KubeChange<V1Service>): string {
  if (change.before === null || !changesField(change, "spec", "loadBalancerSourceRanges")) return "";

  const format = (service: Kube<V1Service> | null): string =>
    formatList(readStrings(listAt(service, "spec", "loadBalancerSourceRanges")), 4) || "every address";
  return ` Its load balancer would admit ${format(change.after)}, now ${format(change.before)}.`;
}

function describeExposure(service: Kube<V1Service> | null): string | null {
  const type = textAt(service, "spec", "type");
  // kube-proxy ignores such a Service, and so its external IPs too.
  if (type === "ExternalName")
    return `is a DNS alias (ExternalName): its callers go to ${textAt(service, "spec", "externalName")}`;
  const ips = readStrings(listAt(service, "spec", "externalIPs")).map((ip) => `external IP ${ip}`);
  const ways = type === "LoadBalancer" || type === "NodePort" ? [`type ${type}`, ...ips] : ips;
  return ways.length === 0 ? null : `is open to the outside: ${ways.join(", ")}`;
}

function isIngressOrRoute(change: PreviewedChange): boolean {
  if (isKind(change, "networking.k8s.io", "Ingress") || isKind(change, "extensions", "Ingress")) return true;
  if (isKind(change, "route.openshift.io", "Route")) return true;
  return isKind(
    change,
    "gateway.networking.k8s.io",
    "Gateway",
    "HTTPRoute",
    "GRPCRoute",
    "TLSRoute",
    "TCPRoute",
    "UDPRoute",
  );
}

function isNetworkPolicy(change: PreviewedChange): boolean {
  if (isKind(change, "networking.k8s.io", "NetworkPolicy")) return true;
  if (
    isKind(
      change,
      "policy.networking.k8s.io",
      "AdminNetworkPolicy",
      "BaselineAdminNetworkPolicy",
      "ClusterNetworkPolicy",
    )
  )
    return true;
  return isKind(change, "cilium.io", "CiliumNetworkPolicy", "CiliumClusterwideNetworkPolicy");
}

/** Any change counts: a new policy blocks something, unless it is the first that allows. */
function networkPolicyRisks(change: KubeChange<V1NetworkPolicy>): readonly RiskFact[] {
  if (change.operation === "update" && !changesField(change, "spec")) return [];
  const operationText = { create: "is created", update: "changes", delete: "is deleted" }[change.operation];
  const level = change.operation === "create" ? "medium" : "high";
  return [
    riskFact("network-exposure", level, `${nameOf(change)} ${operationText}: who may reach whom changes.`, change),
  ];
}
