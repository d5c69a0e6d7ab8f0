// Renders the `describe` summary of a NetworkPolicy: the pods it selects and the traffic it allows.
import { at, isJsonObject, type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Part } from "../../../core/messages/message.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { selectorText } from "../../../kubernetes/selectors/text.ts";
import { listRelated, podsText, type RelatedObjects } from "./related.ts";

export async function networkPolicyPage(cluster: Cluster, policy: KubeObject): Promise<readonly Part[]> {
  const labelSelector = selectorText(at(policy, "spec", "podSelector"));
  const namespace = textAt(policy, "metadata", "namespace");
  const pods = await listRelated(cluster, "Pod", { namespace, ...(labelSelector === "" ? {} : { labelSelector }) });
  return networkPolicyParts(policy, pods);
}

/** A direction listed in `policyTypes` is closed if it has no rule. An unlisted direction is not restricted. */
export function networkPolicyParts(policy: KubeObject, pods: RelatedObjects): readonly Part[] {
  const declared = listAt(policy, "spec", "policyTypes").map(String);
  // Without `policyTypes`, Ingress always applies, and Egress applies if it has rules (networking.k8s.io/v1,
  // NetworkPolicySpec).
  const types =
    declared.length > 0 ? declared : ["Ingress", ...(listAt(policy, "spec", "egress").length > 0 ? ["Egress"] : [])];
  const describeTraffic = (type: "Ingress" | "Egress", direction: "from" | "to"): string => {
    if (!types.includes(type)) return "not restricted by this policy";
    const rules = listAt(policy, "spec", type.toLowerCase());
    if (rules.some((rule) => listAt(rule, direction).length + listAt(rule, "ports").length === 0)) return "all allowed";
    return rules.length === 0 ? "none allowed" : `only ${rules.map((rule) => ruleText(rule, direction)).join("; or ")}`;
  };
  const selected = podsText(selectorText(at(policy, "spec", "podSelector")), pods);
  return [
    { kind: "text", icon: "info", text: [`Applies to ${selected}.`] },
    { kind: "text", text: [`Incoming traffic: ${describeTraffic("Ingress", "from")}.`] },
    { kind: "text", text: [`Outgoing traffic: ${describeTraffic("Egress", "to")}.`] },
  ];
}

function ruleText(rule: Json, direction: "from" | "to"): string {
  const peers = listAt(rule, direction).map(peerText);
  const ports = listAt(rule, "ports").map(portText);
  const peersText = peers.length === 0 ? "anywhere" : peers.join(" or ");
  return `${direction} ${peersText}${ports.length === 0 ? "" : ` on ${ports.join(", ")}`}`;
}

function peerText(peer: Json): string {
  const block = at(peer, "ipBlock");
  if (block !== undefined) {
    const except = listAt(block, "except").map(String);
    return `${textAt(block, "cidr")}${except.length === 0 ? "" : ` except ${except.join(", ")}`}`;
  }
  const [pods, namespaces] = [at(peer, "podSelector"), at(peer, "namespaceSelector")];
  const podsPhrase = isJsonObject(pods) && selectorText(pods) !== "" ? `pods with ${selectorText(pods)}` : "all pods";
  if (namespaces === undefined) return `${podsPhrase} of this namespace`;
  const places = selectorText(namespaces);
  return places === "" ? `${podsPhrase} of all namespaces` : `${podsPhrase} of namespaces with ${places}`;
}

function portText(port: Json): string {
  const [first, last] = [at(port, "port"), at(port, "endPort")];
  const protocol = textAt(port, "protocol") || "TCP";
  if (first === undefined) return `every ${protocol} port`;
  return `port ${String(first)}${last === undefined ? "" : `-${String(last)}`}/${protocol}`;
}
