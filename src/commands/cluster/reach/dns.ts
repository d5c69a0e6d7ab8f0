// Judges whether the callers can ask their name server: its settings, their egress, and the ingress of the DNS pods.

import { at, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { isRefusal } from "../../../core/refusal.ts";
import {
  allowsNodeCache,
  dnsPort,
  findClusterDns,
  findNameServer,
  servesDns,
  usualDnsPod,
} from "../../../kubernetes/network/name-server.ts";
import { needsNamespaceLabels, podAddress } from "../../../kubernetes/network/peers.ts";
import { isolatingPolicies, listRules, restricts } from "../../../kubernetes/network/policies.ts";
import { selectorOf } from "../../../kubernetes/relations/service-pods.ts";
import { selectorText } from "../../../kubernetes/selectors/text.ts";
import type { Backend } from "./backends.ts";
import { type Connection, isBlocked, judgeConnections, type Side } from "./connections.ts";
import { explainDirection } from "./explain.ts";
import { listPods } from "./pods.ts";
import { networkPolicies, type Reader, services } from "./reader.ts";
import { type Step, step, worstVerdict } from "./report.ts";
import { smallestRule } from "./smallest-rule.ts";

type Callers = Side<KubeObject>;

/** All callers have the same DNS settings. `lookup` says whether only the cluster's DNS knows the name. */
export async function judgeDns(reader: Reader, callers: Callers, lookup: "cluster" | "outside"): Promise<Step> {
  const server = findNameServer(callers.ends[0] ?? {});
  if (server.kind === "cluster") return judgeClusterDns(reader, callers);
  if (server.kind === "node")
    return lookup === "cluster"
      ? step("DNS", "no", `The pod has ${server.reason}, so it asks its node's name server, which knows no Services.`)
      : judgeOutsideDns(callers, "");
  const [address = ""] = server.addresses;
  const service = await findDnsService(reader);
  if (listAt(service, "spec", "clusterIPs").includes(address) || textAt(service, "spec", "clusterIP") === address)
    return judgeClusterDns(reader, callers);
  const judged = judgeOutsideDns(callers, address);
  if (lookup === "outside" || judged.verdict === "no") return judged;
  return step("DNS", "unknown", `The pod has dnsPolicy None and asks ${address}, which may not know Services.`);
}

async function findDnsService(reader: Reader): Promise<KubeObject | undefined> {
  const { namespace, serviceSelector } = findClusterDns(reader.kinds);
  return (await reader.list(services, namespace, serviceSelector))?.find(servesDns);
}

function judgeOutsideDns(callers: Callers, address: string): Step {
  const judge = (protocol: string) =>
    judgeConnections(callers, {
      policies: [],
      labels: null,
      ends: [{ pod: null, address, port: { number: 53, protocol, names: [] } }],
    });
  return explainDns(
    judge("UDP"),
    judge("TCP"),
    address === "" ? "its node's name server" : `the name server ${address}`,
  );
}

async function judgeClusterDns(reader: Reader, callers: Callers): Promise<Step> {
  const dns = findClusterDns(reader.kinds);
  const { namespace, labels } = dns;
  const policies = await reader.list(networkPolicies, namespace);
  const isCallerOpen = callers.ends.every(
    (pod) => isolatingPolicies(callers.policies ?? [], pod, "Egress").length === 0,
  );
  // Few people may read the DNS pods, so they are read only if a policy could apply.
  if (isCallerOpen && !policies?.some((policy) => restricts(policy, "Ingress")))
    return callers.policies === null || policies === null
      ? step("DNS", "unknown", "The NetworkPolicies on the way to the cluster's DNS could not be read.")
      : step("DNS", "yes", "No NetworkPolicy restricts queries to the cluster's DNS.");
  const service = await findDnsService(reader);
  const selector = selectorText({ matchLabels: selectorOf(service ?? null) }) || selectorText({ matchLabels: labels });
  const found = (await listPods(reader, namespace, selector)) ?? [];
  const namespaceLabels = await readLabelsIfSelected(reader, callers, namespace);
  const judge = (protocol: string) => {
    const ends = (found.length > 0 ? found : [usualDnsPod(dns)]).map((pod): Backend => {
      const port = dnsPort(pod, service, protocol);
      return { pod, address: podAddress(pod), serviceAddress: textAt(service, "spec", "clusterIP"), port };
    });
    return judgeConnections(callers, { policies, labels: namespaceLabels, ends });
  };
  const udp = judge("UDP");
  const judged = explainDns(udp, judge("TCP"), "the cluster's DNS");
  const [first] = udp;
  if (judged.verdict === "no" && first !== undefined && mayUseNodeCache(first))
    return step("DNS", "unknown", "A rule allows a DNS cache on the node. The API does not show whether pods use one.");
  const note = "No DNS pod was read, so CoreDNS's usual labels were assumed.";
  if (found.length > 0) return judged;
  const isByLabels = judged.verdict === "no" && first?.Egress.best?.match === "other-pod-labels";
  return { ...judged, verdict: isByLabels ? "unlikely" : judged.verdict, sentences: [...judged.sentences, note] };
}

async function readLabelsIfSelected(reader: Reader, { policies }: Callers, namespace: string) {
  const peers = listRules(policies ?? [], "Egress").flatMap((rule) => rule.peers);
  if (!peers.some((peer) => needsNamespaceLabels(at(peer, "namespaceSelector")))) return null;
  const object = await reader.getNamespace(namespace);
  if (isRefusal(object)) reader.noteUnread(`The namespace ${namespace}: ${object.message}`);
  return isRefusal(object) ? null : mapAt(object, "metadata", "labels");
}

const mayUseNodeCache = ({ Egress, port }: Connection): boolean =>
  Egress.certainty === "no" && allowsNodeCache(listRules(Egress.policies, "Egress"), port);

/** Queries go by UDP. Only an answer that is too long for it needs TCP. */
function explainDns(udp: readonly Connection[], tcp: readonly Connection[], server: string): Step {
  const steps = (["Egress", "Ingress"] as const).flatMap((direction) => explainDirection(udp, direction, 53) ?? []);
  const verdict = udp.every(isBlocked) ? "no" : worstVerdict(steps.map((item) => item.verdict));
  const noTcp = tcp.some(isBlocked) ? "TCP is blocked, which only long answers need." : "";
  if (verdict === "yes") return step("DNS", "yes", `The NetworkPolicies allow queries to ${server}.`, noTcp);
  const failing = steps.filter((item) => item.verdict !== "yes");
  const sentences = failing.flatMap((item) => item.sentences);
  const direction = failing.find(({ fix }) => fix !== undefined)?.title;
  if (direction !== "Egress" && direction !== "Ingress") return step("DNS", verdict, ...sentences);
  const blocked = [...udp, ...tcp].filter((item) => item[direction].certainty === "no");
  const blockedStep = step("DNS", verdict, `Queries to ${server} are blocked.`, ...sentences);
  return { ...blockedStep, isOfPolicies: true, fix: smallestRule(blocked, direction) };
}
