// Renders the `describe` summary of a NetworkPolicy: the pods it selects and the traffic it allows.
import { at, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Part } from "../../../core/messages/message.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { type Direction, listRules, restricts } from "../../../kubernetes/network/policies.ts";
import { ruleText } from "../../../kubernetes/network/rule-text.ts";
import { selectorText } from "../../../kubernetes/selectors/text.ts";
import { listRelated, podsText, type RelatedObjects } from "./related.ts";

export async function networkPolicyPage(cluster: Cluster, policy: KubeObject): Promise<readonly Part[]> {
  const labelSelector = selectorText(at(policy, "spec", "podSelector"));
  const namespace = textAt(policy, "metadata", "namespace");
  const pods = await listRelated(cluster, "Pod", { namespace, ...(labelSelector === "" ? {} : { labelSelector }) });
  return networkPolicyParts(policy, pods);
}

/** A direction that the policy restricts is closed if it has no rule. */
export function networkPolicyParts(policy: KubeObject, pods: RelatedObjects): readonly Part[] {
  const describeTraffic = (direction: Direction): string => {
    if (!restricts(policy, direction)) return "not restricted by this policy";
    const rules = listRules([policy], direction);
    if (rules.some(({ peers, ports }) => peers.length + ports.length === 0)) return "all allowed";
    return rules.length === 0 ? "none allowed" : `only ${rules.map(ruleText).join("; or ")}`;
  };
  const selected = podsText(selectorText(at(policy, "spec", "podSelector")), pods);
  return [
    { kind: "text", icon: "info", text: [`Applies to ${selected}.`] },
    { kind: "text", text: [`Incoming traffic: ${describeTraffic("Ingress")}.`] },
    { kind: "text", text: [`Outgoing traffic: ${describeTraffic("Egress")}.`] },
  ];
}
