// Finds where connections to a workload or an outside address arrive, and on which port.

import { examplePart } from "../../../core/hint.ts";
import { at, numberAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { metadataName } from "../../../core/kube/object-fields.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import { isTrue } from "../../../kubernetes/find-condition.ts";
import { type End, podAddress } from "../../../kubernetes/network/peers.ts";
import { containerPorts, formatPort, type Port, podPort, portProtocol } from "../../../kubernetes/network/ports.ts";
import type { WantedPort } from "./destination.ts";
import { findUnreadPodDoubts, findWorkloadPods, mayShowPods } from "./pods.ts";
import type { Reader } from "./reader.ts";
import { type Doubt, formatDistinct, type Step, step } from "./report.ts";

export interface Backend extends Omit<End, "namespaceLabels"> {
  readonly port: Port;
}

export interface Backends {
  readonly backends: readonly Backend[];
  readonly steps: readonly Step[];
  /** The port to which the caller connects. null if there is no such port. */
  readonly port: WantedPort | null;
  /** Further ports to ask about. */
  readonly otherPorts?: readonly WantedPort[];
  readonly doubts?: readonly Doubt[];
  /** A connection goes only to a backend on the caller's node. */
  readonly isNodeLocal?: boolean;
}

const refuseWithoutPort = (message: string): Refusal =>
  refuse("bad-argument", message, ["Add the port's number to TO.", examplePart("reach checkout payments:80")]);

export function outsideBackends(address: string, wanted: WantedPort): Backends | Refusal {
  if (typeof wanted.port === "string")
    return refuseWithoutPort(`Only Services and pods have named ports, so “${wanted.port}” means nothing there.`);
  const port = { number: wanted.port ?? 443, protocol: wanted.protocol ?? "TCP", names: [] };
  const message =
    address === ""
      ? "The bot does not resolve outside names, and sees no firewall or proxy outside the cluster."
      : "The bot sees no firewall or route outside the cluster's pods.";
  return {
    backends: [{ pod: null, address, port }],
    steps: wanted.port === null ? [step("Port", "yes", `None was given, so ${formatPort(port)} is assumed.`)] : [],
    port: { port: port.number, protocol: port.protocol },
    doubts: [{ message }],
  };
}

export async function workloadBackends(
  reader: Reader,
  { workload, address }: { readonly workload: KubeObject; readonly address?: string },
  wanted: WantedPort,
): Promise<Backends | Refusal> {
  const { pods, source } = await findWorkloadPods(reader, workload);
  if (!mayShowPods(reader, pods)) return { backends: [], steps: [], port: wanted };
  const declared = pods
    .flatMap(containerPorts)
    .filter((entry) => [null, portProtocol(entry)].includes(wanted.protocol));
  const named = declared.filter((entry) => [null, at(entry, "name"), at(entry, "containerPort")].includes(wanted.port));
  const entry = named.find((candidate) => portProtocol(candidate) === "TCP") ?? named[0];
  const asked = wanted.port ?? numberAt(entry, 0, "containerPort");
  if (asked === 0) return refuseWithoutPort(`${metadataName(workload)} declares no port.`);
  const protocol = wanted.protocol ?? portProtocol(entry);
  const all = pods.map((pod) => ({ pod, address: address ?? podAddress(pod), port: podPort(pod, asked, protocol) }));
  const backends = all.filter(({ port }) => port.number !== 0);
  const others = declared.map((other) => ({
    port: numberAt(other, 0, "containerPort"),
    protocol: portProtocol(other),
  }));
  return {
    backends,
    steps: [describePodPort(all, String(asked)), describePods(workload, pods, source)],
    port: backends.length === 0 ? null : { port: backends[0]?.port.number ?? asked, protocol },
    otherPorts: wanted.port === null || entry === undefined ? others : [],
    doubts: findUnreadPodDoubts(source),
  };
}

function describePodPort(all: readonly Backend[], asked: string): Step {
  const lacking = all.filter(({ port }) => port.number === 0).length;
  if (lacking === all.length) return step("Port", "no", `No container declares a port named ${asked}.`);
  const ports = formatDistinct(all.filter(({ port }) => port.number !== 0).map(({ port }) => formatPort(port)));
  if (lacking > 0) return step("Port", "some", `${lacking} of ${all.length} pods declare no port named ${asked}.`);
  const undeclared = findUndeclaredPort(all);
  return step("Port", undeclared === "" ? "yes" : "likely", `${ports}.`, undeclared);
}

/** Returns a sentence if a pod declares ports, but not this one. Otherwise it returns "". */
export function findUndeclaredPort(backends: readonly Backend[]): string {
  for (const { pod, port } of backends) {
    const declared = (pod === null ? [] : containerPorts(pod)).map((entry) =>
      formatPort({ number: numberAt(entry, 0, "containerPort"), protocol: portProtocol(entry) }),
    );
    if (declared.length > 0 && !declared.includes(formatPort(port)))
      return `${metadataName(pod)} declares only ${formatDistinct(declared)}, though a program may listen on other ports.`;
  }
  return "";
}

/** A pod that is not ready still takes connections to its own address. */
function describePods(workload: KubeObject, pods: readonly KubeObject[], source: string): Step {
  if (source === "unread")
    return step("Endpoints", "unknown", "Its pods could not be read, so its template was judged.");
  const running = pods.filter((pod) => textAt(pod, "status", "phase") === "Running" && podAddress(pod) !== "");
  if (running.length === 0) return step("Endpoints", "no", `${metadataName(workload)} has no running pod.`);
  const ready = pods.filter((pod) => isTrue(pod, "Ready")).length;
  return step(
    "Endpoints",
    ready === pods.length ? "yes" : "likely",
    `${ready} of ${counted(pods.length, "pod")} ready.`,
  );
}
