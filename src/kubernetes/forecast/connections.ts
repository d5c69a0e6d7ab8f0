// Finds the connections between the workloads of a namespace that its NetworkPolicies allow now, and no longer after the plan.

import type { V1Namespace } from "@kubernetes/client-node";
import { type Kube, mapAt, numberAt } from "../../core/kube/fields.ts";
import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import { formatList } from "../../core/text/format-list.ts";
import { counted } from "../../core/text/plural.ts";
import { podOf, workloadResources } from "../affected/workloads.ts";
import { podAddresses } from "../network/addresses.ts";
import { isMiss, matchPeer } from "../network/peers.ts";
import { allowsTraffic, type Direction, isolatingPolicies, listRules } from "../network/policies.ts";
import { containerPorts, type Port, podPort, portProtocol } from "../network/ports.ts";
import { selectsTemplate } from "../relations/service-pods.ts";
import { differs, type Finding, type Known, risk, touched, unknown, unlisted, type Write } from "./finding.ts";
import { readNamed } from "./scaling.ts";
import type { Surroundings } from "./surroundings.ts";

const policyResource = "networkpolicies.networking.k8s.io";

/** Each pair is compared, so the work grows with the square of this. */
const maxWorkloads = 300;

interface End {
  readonly found: Known;
  readonly pod: KubeObject;
  /** The policies that isolate it. */
  readonly now: Readonly<Record<Direction, readonly KubeObject[]>>;
  readonly next: End["now"];
}

interface Connection {
  readonly from: End;
  readonly to: End;
}

/** A namespace is checked once, for the first of its policies that changes. */
export async function checkConnections(around: Surroundings): Promise<readonly Finding[]> {
  const writes = around.writes.filter(
    (write) => resourceName(write.object) === policyResource && differs(write, "spec"),
  );
  const findings: Finding[] = [];
  for (const [write] of Map.groupBy(writes, ({ object }) => `${object.cluster}/${object.namespace}`).values())
    if (write !== undefined) findings.push(...(await checkNamespace(around, write)));
  return findings;
}

async function checkNamespace(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  const now = await around.now(write.object, [policyResource]);
  const next = await around.next(write.object, [policyResource]);
  const workloads = await around.next(write.object, workloadResources);
  if (now.gaps.length > 0 || workloads.items.length > maxWorkloads)
    return [unknown(write, `The bot can't tell which connections in ${write.object.namespace} are cut.`)];

  const ends = workloads.items.map((found) => toEnd(found, now.items, next.items));
  const namespaceLabels = await readNamespaceLabels(around, write);
  const cut = ends
    .flatMap((from) => ends.map((to) => ({ from, to })))
    .filter((connection) => connection.from !== connection.to && isCut(connection, namespaceLabels));

  const findings = [
    ...unlisted(write, workloads.gaps),
    ...sayClosed(around, write, ends),
    ...(await sayCut(around, write, cut)),
  ];
  const isIsolated = ends.some((end) => end.next.Ingress.length + end.next.Egress.length > 0);
  const caveat = `Connections that cross the border of ${write.object.namespace} may be cut too. They were not checked.`;
  return isIsolated ? [...findings, unknown(write, caveat)] : findings;
}

function toEnd(found: Known, now: readonly Known[], next: readonly Known[]): End {
  const template = podOf(found.live.object);
  const pod = { ...template, metadata: { ...mapAt(template, "metadata"), namespace: found.namespace } };
  const isolating = (all: readonly Known[]): End["now"] => {
    const policies = all.map(({ live }) => live.object);
    return { Ingress: isolatingPolicies(policies, pod, "Ingress"), Egress: isolatingPolicies(policies, pod, "Egress") };
  };
  return { found, pod, now: isolating(now), next: isolating(next) };
}

async function readNamespaceLabels(around: Surroundings, { object }: Write): Promise<KubeObject | null> {
  const found = await readNamed(around.reader, object, {
    apiVersion: "v1",
    kind: "Namespace",
    name: object.namespace ?? "",
  });
  const namespace: Kube<V1Namespace> | undefined = found === "unknown-kind" ? undefined : found?.live?.object;
  return namespace === undefined ? null : mapAt(namespace, "metadata", "labels");
}

/** Only declared ports count. What depends on the network plugin counts as allowed. */
function isCut({ from, to }: Connection, namespaceLabels: KubeObject | null): boolean {
  const lets = (policies: readonly KubeObject[], direction: Direction, { pod }: End, port: Port): boolean =>
    policies.length === 0 ||
    allowsTraffic(
      policies,
      direction,
      port,
      (peer, policy) => !isMiss(matchPeer(peer, policy, { pod, address: "", namespaceLabels })),
    );
  const isAllowed = (when: "now" | "next", port: Port): boolean =>
    lets(from[when].Egress, "Egress", to, port) && lets(to[when].Ingress, "Ingress", from, port);

  return containerPorts(to.pod)
    .map((declared) => podPort(to.pod, numberAt(declared, 0, "containerPort"), portProtocol(declared)))
    .some((port) => isAllowed("now", port) && !isAllowed("next", port));
}

/** With no rule at all, it does not matter who calls. */
function sayClosed(around: Surroundings, write: Write, ends: readonly End[]): readonly Finding[] {
  const isClosed = ({ Ingress }: End["now"]): boolean =>
    Ingress.length > 0 && listRules(Ingress, "Ingress").length === 0;
  const closed = ends.filter(
    ({ pod, now, next }) => containerPorts(pod).length > 0 && isClosed(next) && !isClosed(now),
  );
  if (closed.length === 0) return [];

  const says = `No other pod can reach ${around.titles(closed.map(({ found }) => found))} any more.`;
  return [risk(write, { kind: "connection-cut", level: "high", says })];
}

/** A connection is known to be in use if the caller's variables or command name a Service of the other workload. */
async function sayCut(around: Surroundings, write: Write, cut: readonly Connection[]): Promise<readonly Finding[]> {
  if (cut.length === 0) return [];

  const services = (await around.next(write.object, ["services"])).items;
  const used = [...Map.groupBy(cut, ({ from }) => from)].flatMap(([from, connections]) => {
    const addresses = podAddresses({ get: () => undefined, log: () => "" }, from.pod).map(({ service }) => service);
    const called = services.filter(({ name, namespace }) =>
      addresses.some((one) => one.name === name && one.namespace === namespace),
    );
    return connections.filter(({ to }) =>
      called.some(({ live }) => selectsTemplate(live.object, to.pod, to.found.name)),
    );
  });

  const nameOf = ({ found }: End): string => around.title(found).replace(`${found.kind.kind} `, "");
  const format = (some: readonly Connection[]): string =>
    formatList(
      some.map(({ from, to }) => `${nameOf(from)} → ${nameOf(to)}`),
      5,
    );
  const others = cut.filter((connection) => !used.includes(connection));

  const findings = used.map(({ from }) => touched(write, from.found));
  if (used.length > 0) {
    const says = `It cuts ${counted(used.length, "connection")} that the caller is set up to use: ${format(used)}.`;
    findings.push(risk(write, { kind: "connection-cut", level: "high", says }));
  }
  if (others.length > 0) {
    const says = `It cuts ${counted(others.length, "connection")} that may be in use: ${format(others)}.`;
    findings.push(risk(write, { kind: "connection-cut", level: "medium", says }));
  }
  return findings;
}
