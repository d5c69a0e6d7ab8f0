// Decides whether a NetworkPolicy allows a TCP connection. The test bed has no network plugin that would enforce one.
import { BlockList, isIPv6 } from "node:net";
import type { KubeDocument } from "./chart.ts";

interface Peer {
  readonly namespaceSelector?: { readonly matchLabels?: Readonly<Record<string, string>> };
  readonly ipBlock?: { readonly cidr: string; readonly except?: readonly string[] };
}

interface Rule {
  readonly to?: readonly Peer[];
  readonly from?: readonly Peer[];
  readonly ports?: readonly { readonly protocol?: string; readonly port: number | string }[];
}

/** `other` is an IP address outside the cluster, or the namespace of a pod. `port` is the one that is listened on. */
export function allows(
  policy: KubeDocument,
  direction: "ingress" | "egress",
  other: string,
  port: number | string,
): boolean {
  const rules = (policy.spec as Readonly<Record<typeof direction, readonly Rule[]>>)[direction];
  return rules.some(
    ({ to, from, ports }) =>
      ((to ?? from)?.some((peer) => matches(peer, other)) ?? true) &&
      (ports?.some((one) => one.port === port && one.protocol !== "UDP") ?? true),
  );
}

function matches({ namespaceSelector, ipBlock }: Peer, other: string): boolean {
  if (/[.:]/.test(other))
    return ipBlock !== undefined && has(ipBlock.cidr, other) && !ipBlock.except?.some((cidr) => has(cidr, other));
  if (namespaceSelector === undefined) return false;
  return Object.entries(namespaceSelector.matchLabels ?? {}).every(
    ([label, value]) => label === "kubernetes.io/metadata.name" && value === other,
  );
}

function has(cidr: string, address: string): boolean {
  const [network = "", bits] = cidr.split("/");
  if (isIPv6(network) !== isIPv6(address)) return false;
  const family = isIPv6(address) ? "ipv6" : "ipv4";
  const block = new BlockList();
  block.addSubnet(network, Number(bits), family);
  return block.check(address, family);
}
