// Evaluates NetworkPolicies.
// They are additive, so one that allows a connection is enough. Anything undecidable counts as allowed.
import { at, type Json, listAt, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import { type KubeObject, labelsOf } from "../../../core/kube/kube.ts";
import { dayMs } from "../../../core/time/duration.ts";
import { momentAt } from "../../../kubernetes/health/times.ts";
import { selectorMatches } from "../../../kubernetes/selectors/matches.ts";
import { inSameNamespace, type Port } from "../backends.ts";
import { nameOf } from "../object-names.ts";
import type { Snapshot } from "../snapshot.ts";

export type Direction = "Ingress" | "Egress";

export function policiesSelecting(
  snapshot: Pick<Snapshot, "all">,
  pod: KubeObject,
  direction: Direction,
): readonly KubeObject[] {
  if (at(pod, "spec", "hostNetwork") === true) return [];
  return snapshot.all("NetworkPolicy").filter((policy) => {
    const types = listAt(policy, "spec", "policyTypes");
    const isOfType = types.length === 0 ? direction === "Ingress" : types.includes(direction);
    return (
      isOfType && inSameNamespace(policy, pod) && selectorMatches(at(policy, "spec", "podSelector"), labelsOf(pod))
    );
  });
}

export type PeerTest = (peer: Json, policy: KubeObject) => boolean;

/** Whether any rule lets such a peer use the port. A null port stands for any. */
export const allowsTraffic = (
  policies: readonly KubeObject[],
  direction: Direction,
  port: Port | null,
  isPeer: PeerTest,
) =>
  policies.some((policy) =>
    listAt(policy, "spec", direction.toLowerCase()).some((rule) => {
      const [ports, peers] = [listAt(rule, "ports"), listAt(rule, direction === "Ingress" ? "from" : "to")];
      return (
        (port === null || ports.length === 0 || ports.some((entry) => matchesPort(entry, port))) &&
        (peers.length === 0 || peers.some((peer) => isPeer(peer, policy)))
      );
    }),
  );

function matchesPort(rule: Json, { number, name, protocol }: Port): boolean {
  const rulePort = at(rule, "port");
  if ((textAt(rule, "protocol") || "TCP") !== protocol) return false;
  if (rulePort === undefined || rulePort === name) return true;
  return typeof rulePort === "number" && number >= rulePort && number <= numberAt(rule, rulePort, "endPort");
}

export const allowsAnyPeer: PeerTest = () => true;

const nameLabel = "kubernetes.io/metadata.name";

function selectsNamespace(snapshot: Snapshot, selector: Json | undefined, name: string): boolean {
  const namespace = snapshot.get({ kind: "Namespace", namespace: "", name });
  const keys = [
    ...Object.keys(mapAt(selector, "matchLabels")),
    ...listAt(selector, "matchExpressions").map((expression) => textAt(expression, "key")),
  ];
  if (namespace === undefined && keys.some((key) => key !== nameLabel)) return true;
  return selectorMatches(selector, { ...mapAt(namespace, "metadata", "labels"), [nameLabel]: name });
}

export const matchesPod =
  (snapshot: Snapshot, pod: KubeObject): PeerTest =>
  (peer, policy) => {
    if (at(peer, "ipBlock") !== undefined) return isInBlock(at(peer, "ipBlock"), textAt(pod, "status", "podIP"));
    const [namespaces, pods] = [at(peer, "namespaceSelector"), at(peer, "podSelector")];
    const isInNamespace =
      namespaces === undefined
        ? inSameNamespace(policy, pod)
        : selectsNamespace(snapshot, namespaces, nameOf(pod).namespace);
    return isInNamespace && (pods === undefined || selectorMatches(pods, labelsOf(pod)));
  };

/** Matches a peer whose namespace is not known, such as the cluster's DNS or an ingress controller. */
export const matchesOutsidePeer =
  (snapshot: Snapshot): PeerTest =>
  (peer, policy) => {
    const selector = at(peer, "namespaceSelector");
    if (selector === undefined) return at(peer, "ipBlock") !== undefined || nameOf(policy).namespace === "kube-system";
    const others = snapshot
      .all("Namespace")
      .map((namespace) => nameOf(namespace).name)
      .filter((name) => name !== nameOf(policy).namespace);
    // The selector is surely wrong only if it names a namespace that lacks the label, as `name: kube-system` does.
    const namesNamespace = Object.values(mapAt(selector, "matchLabels")).some((value) =>
      others.includes(String(value)),
    );
    return !namesNamespace || others.some((name) => selectsNamespace(snapshot, selector, name));
  };

function isInBlock(block: Json | undefined, address: string): boolean {
  const ipToNumber = (text: string): number => text.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
  const containsAddress = (cidr: string): boolean => {
    const [start = "", bits] = cidr.split("/");
    const size = 2 ** (32 - Number(bits));
    return Math.floor(ipToNumber(start) / size) === Math.floor(ipToNumber(address) / size);
  };
  if (!/^[\d.]+$/.test(address)) return true;
  return containsAddress(textAt(block, "cidr")) && !listAt(block, "except").map(String).some(containsAddress);
}

export const policyChangedAt = (policy: KubeObject): number =>
  Math.max(
    momentAt(policy, "metadata", "creationTimestamp") ?? 0,
    ...listAt(policy, "metadata", "managedFields").map((entry) => momentAt(entry, "time") ?? 0),
  );

/** While nothing fails, an older policy is assumed to allow what is needed, perhaps through the network plugin's own kinds of rules. */
export const isNewPolicy = (policy: KubeObject, now: number): boolean => now - policyChangedAt(policy) <= dayMs;

/** Returns the policy to fix. It prefers one with rules to a default deny, and then the newest. */
export function likeliestPolicy(policies: readonly KubeObject[], direction: Direction): KubeObject | undefined {
  const hasRules = (policy: KubeObject) => Number(listAt(policy, "spec", direction.toLowerCase()).length > 0);
  return policies.toSorted((a, b) => hasRules(b) - hasRules(a) || policyChangedAt(b) - policyChangedAt(a))[0];
}
