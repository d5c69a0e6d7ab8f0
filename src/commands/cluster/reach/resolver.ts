// Models how a pod looks up a name (kubernetes.io, "DNS for Services and Pods"). It never sends a query.
import { listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { canonicalIp } from "../../../kubernetes/network/ip.ts";
import { findNameServer } from "../../../kubernetes/network/name-server.ts";
import { objectNamespace } from "./reader.ts";

/** The API does not tell a cluster's domain. */
export const usualDomain = "cluster.local";

/** Returns the address that the pod's hosts file gives the name. */
export function findHostAlias(pod: KubeObject, host: string): string | null {
  const alias = listAt(pod, "spec", "hostAliases").find((entry) => listAt(entry, "hostnames").includes(host));
  return canonicalIp(textAt(alias, "ip"));
}

/** Pods with the same key resolve every name alike. */
export const resolverKey = (pod: KubeObject): string =>
  JSON.stringify([findNameServer(pod), searchDomains(pod), listAt(pod, "spec", "hostAliases")]);

function searchDomains(pod: KubeObject): readonly string[] {
  const own = listAt(pod, "spec", "dnsConfig", "searches").map((domain) => String(domain).replace(/\.$/, ""));
  if (findNameServer(pod).kind === "custom") return own;
  return [`${objectNamespace(pod)}.svc.${usualDomain}`, `svc.${usualDomain}`, usualDomain, ...own];
}

export interface ServiceName {
  readonly namespace: string;
  readonly name: string;
  /** One endpoint of a headless Service, or "". */
  readonly hostname: string;
  readonly domain: string;
}

const servicePattern = /^(?:([a-z0-9-]+)\.)?([a-z0-9-]+)\.([a-z0-9-]+)\.svc\.(.+)$/;

/** Lists the Services that a name may mean, in the order in which the pod tries them. */
export function listServiceNames(pod: KubeObject, host: string): readonly ServiceName[] {
  const isWhole = host.endsWith(".") || host.includes(".svc.");
  const tried = isWhole ? [host.replace(/\.$/, "")] : searchDomains(pod).map((domain) => `${host}.${domain}`);
  return tried.flatMap((whole) => {
    const [, hostname = "", name, namespace = "", domain = ""] = servicePattern.exec(whole) ?? [];
    // `db.shop.svc` is completed by the cluster's domain alone, and not by `svc.cluster.local`.
    const isCompletedTwice = namespace === "svc" || /(?:^|\.)svc\./.test(domain);
    return name === undefined || isCompletedTwice ? [] : [{ namespace, name, hostname, domain }];
  });
}

/** `10-1-2-3.shop.pod.cluster.local` resolves to the address in its first label. */
export function findPodRecord(host: string): string | null {
  const [, first = ""] = /^([\da-f-]+)\.[a-z0-9-]+\.pod(?:\.|$)/.exec(host) ?? [];
  return canonicalIp(first.replaceAll("-", ".")) ?? canonicalIp(first.replaceAll("-", ":"));
}
