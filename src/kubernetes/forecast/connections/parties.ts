// Describes the two ends of a connection with their rules now and after a plan, and judges it as `reach` does.

import type { V1NetworkPolicyPeer } from "@kubernetes/client-node";
import type { JsonObject } from "../../../core/json/json.ts";
import { type KubeValue, mapAt } from "../../../core/kube/fields.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { podOf } from "../../affected/workloads.ts";
import { type Certainty, findBestRule, ruleCertainty } from "../../network/decide.ts";
import { type End, usesHostNetwork } from "../../network/peers.ts";
import { type Direction, isolatingPolicies, listRules, type Rule } from "../../network/policies.ts";
import type { Port } from "../../network/ports.ts";
import type { Known } from "../finding.ts";

type When = "now" | "next";

/** null where no policy isolates the pod. */
type Rules = Readonly<Record<Direction, readonly Rule[] | null>>;

export interface Party extends End, Readonly<Record<When, Rules>> {}

export interface Workload extends Party {
  readonly found: Known;
  readonly namespace: string;
  readonly pod: KubeObject;
}

export type Policies = Readonly<Record<When, readonly Known[]>>;

export function findRules(pod: KubeObject, policies: Policies): Readonly<Record<When, Rules>> {
  const rulesOf = (when: When, direction: Direction): readonly Rule[] | null => {
    const objects = policies[when].map(({ live }) => live.object);
    const isolating = isolatingPolicies(objects, pod, direction);
    return isolating.length === 0 ? null : listRules(isolating, direction);
  };
  const both = (when: When): Rules => ({ Ingress: rulesOf(when, "Ingress"), Egress: rulesOf(when, "Egress") });
  return { now: both("now"), next: both("next") };
}

export function templateOf({ live, namespace }: Known): KubeObject {
  const template = podOf(live.object);
  return { ...template, metadata: { ...mapAt(template, "metadata"), namespace } };
}

export function toWorkload(found: Known, policies: Policies, namespaceLabels: JsonObject | null): Workload {
  const pod = templateOf(found);
  return { found, namespace: found.namespace ?? "", pod, address: "", namespaceLabels, ...findRules(pod, policies) };
}

/** null stands for everybody. */
export type Peer = KubeValue<V1NetworkPolicyPeer> | null;

/** The peers of the rules that end. No other peer can lose a connection in this direction. */
export function listLostPeers({ now, next }: Party, direction: Direction): readonly Peer[] {
  const before = now[direction];
  const after = next[direction];
  if (after === null || after.some(({ peers, ports }) => peers.length + ports.length === 0)) return [];
  if (before === null) return [null];

  const pairsOf = ({ peers, ports }: Rule) => (peers.length === 0 ? [null] : peers).map((peer) => ({ peer, ports }));
  const kept = new Set(after.flatMap(pairsOf).map((pair) => JSON.stringify(pair)));
  return before.flatMap(pairsOf).flatMap((pair) => (kept.has(JSON.stringify(pair)) ? [] : [pair.peer]));
}

export const isTightened = (party: Party, direction: Direction): boolean => listLostPeers(party, direction).length > 0;

/** `unsure`: it comes to depend on the network plugin, or on something that was not read. */
export type Fate = "kept" | "cut" | "unsure";

export function judgeFate(from: Party, to: Party, port: Port): Fate {
  const judge = (when: When): readonly Certainty[] => [
    judgeEnd(from, from[when].Egress, { other: to, port }),
    judgeEnd(to, to[when].Ingress, { other: from, port }),
  ];

  const next = judge("next");
  if (!next.includes("no") && !next.includes("unknown")) return "kept";

  const now = judge("now");
  if (now.includes("no")) return "kept";
  if (next.includes("no")) return "cut";
  return next.some((certainty, side) => certainty === "unknown" && now[side] !== "unknown") ? "unsure" : "kept";
}

function judgeEnd(own: End, rules: readonly Rule[] | null, { other, port }: { other: End; port: Port }): Certainty {
  if (rules === null) return "yes";

  const certainty = ruleCertainty(findBestRule(rules, other, port));
  // Most plugins don't apply policies to such a pod, and the specification leaves it open.
  return usesHostNetwork(own.pod) && certainty !== "yes" ? "unknown" : certainty;
}
