// Tells which name server a pod asks, and where a cluster's own one runs (kubernetes.io, "DNS for Services and Pods").

import type { V1NetworkPolicyPeer, V1Pod, V1Service, V1ServicePort } from "@kubernetes/client-node";
import { at, type Kube, type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";
import type { Kind, KubeObject } from "../../core/kube/kube.ts";
import { isInCidr } from "./ip.ts";
import { usesHostNetwork } from "./peers.ts";
import { allowsPort, type Rule } from "./policies.ts";
import { type Port, podPort, portProtocol, targetPort } from "./ports.ts";

type NameServer =
  | { readonly kind: "cluster" }
  /** `reason` names the settings that cause it. */
  | { readonly kind: "node"; readonly reason: string }
  | { readonly kind: "custom"; readonly addresses: readonly string[] };

export function findNameServer(pod: Kube<V1Pod>): NameServer {
  const policy = textAt(pod, "spec", "dnsPolicy") || "ClusterFirst";
  if (policy === "None")
    return { kind: "custom", addresses: listAt(pod, "spec", "dnsConfig", "nameservers").map(String) };
  if (policy === "Default") return { kind: "node", reason: "dnsPolicy Default" };
  return policy === "ClusterFirst" && usesHostNetwork(pod)
    ? { kind: "node", reason: "hostNetwork without dnsPolicy ClusterFirstWithHostNet" }
    : { kind: "cluster" };
}

interface ClusterDns {
  readonly namespace: string;
  /** Of its pods. */
  readonly labels: Readonly<Record<string, string>>;
  /** Finds its Service. */
  readonly serviceSelector: string;
}

/** CoreDNS keeps the label of its predecessor, kube-dns. */
const usualDns: ClusterDns = {
  namespace: "kube-system",
  labels: { "k8s-app": "kube-dns" },
  serviceSelector: "k8s-app=kube-dns",
};

const openShiftDns: ClusterDns = {
  namespace: "openshift-dns",
  labels: { "dns.operator.openshift.io/daemonset-dns": "default" },
  serviceSelector: "",
};

export const findClusterDns = (kinds: readonly Pick<Kind, "group">[]): ClusterDns =>
  kinds.some(({ group }) => group === "operator.openshift.io") ? openShiftDns : usualDns;

/** Stands for the DNS pods where none was read. */
export function usualDnsPod({ namespace, labels }: ClusterDns): KubeObject {
  const ports = [
    { name: "dns", containerPort: 53, protocol: "UDP" },
    { name: "dns-tcp", containerPort: 53, protocol: "TCP" },
  ];
  return { metadata: { namespace, name: "coredns", labels }, spec: { containers: [{ ports }] } };
}

const isDnsPort = (entry: KubeValue<V1ServicePort>): boolean => at(entry, "port") === 53;

export const servesDns = (service: Kube<V1Service>): boolean => listAt(service, "spec", "ports").some(isDnsPort);

/** The port of a DNS pod on which queries arrive. */
export function dnsPort(pod: KubeObject, service: Kube<V1Service> | undefined, protocol: string): Port {
  const entry = listAt(service, "spec", "ports").find((item) => isDnsPort(item) && portProtocol(item) === protocol);
  return entry === undefined ? podPort(pod, 53, protocol) : targetPort(pod, entry);
}

/** NodeLocal DNSCache listens on a link-local address. */
const isNodeCache = (peer: KubeValue<V1NetworkPolicyPeer>): boolean =>
  isInCidr(textAt(peer, "ipBlock", "cidr").split("/")[0] ?? "", "169.254.0.0/16");

export const allowsNodeCache = (rules: readonly Rule[], port: Port): boolean =>
  rules.some((rule) => allowsPort(rule, port) && rule.peers.some(isNodeCache));
