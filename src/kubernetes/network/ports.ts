// Resolves the ports of Services and NetworkPolicies against the ports that a pod declares.

import type { V1ContainerPort, V1NetworkPolicyPort, V1Pod, V1ServicePort } from "@kubernetes/client-node";
import { listContainers } from "../../core/kube/containers.ts";
import { at, type Kube, type KubeValue, listAt, numberAt, textAt } from "../../core/kube/fields.ts";

/** The port on which a connection arrives. */
export interface Port {
  /** 0 if the port is given by a name that no container declares. */
  readonly number: number;
  readonly protocol: string;
  /** The names under which the receiving pod declares this number and protocol. */
  readonly names: readonly string[];
}

export const containerPorts = (pod: Kube<V1Pod>): readonly KubeValue<V1ContainerPort>[] =>
  listContainers(pod.spec, "app-first").flatMap((container) => listAt(container, "ports"));

export const portProtocol = (
  port: KubeValue<V1ContainerPort | V1ServicePort | V1NetworkPolicyPort> | undefined,
): string => textAt(port, "protocol") || "TCP";

/** A name counts only with its protocol (kubernetes, pkg/api/v1/pod/util.go, FindPort). */
export function podPort(pod: Kube<V1Pod>, port: number | string, protocol: string): Port {
  const declared = containerPorts(pod).filter((entry) => portProtocol(entry) === protocol);
  const named = declared.find((entry) => at(entry, "name") === port);
  const number = typeof port === "number" ? port : numberAt(named, 0, "containerPort");
  const names = declared.filter((entry) => at(entry, "containerPort") === number).map((entry) => textAt(entry, "name"));
  return { number, protocol, names: names.filter((name) => name !== "") };
}

/** Returns the port of the pod that a Service's port leads to. */
export function targetPort(pod: Kube<V1Pod>, servicePort: KubeValue<V1ServicePort>): Port {
  const target = textAt(servicePort, "targetPort") || numberAt(servicePort, 0, "targetPort");
  return podPort(pod, target || numberAt(servicePort, 0, "port"), portProtocol(servicePort));
}

/** A pod that declares no port at all may listen on any. */
export function mayListen(pod: Kube<V1Pod>, servicePort: KubeValue<V1ServicePort>): boolean {
  const { number } = targetPort(pod, servicePort);
  const declared = containerPorts(pod);
  return number !== 0 && (declared.length === 0 || declared.some((one) => at(one, "containerPort") === number));
}

/** Tests one entry of a rule's `ports`. An entry without `port` covers its whole protocol. */
export function matchesPort(entry: KubeValue<V1NetworkPolicyPort>, { number, names, protocol }: Port): boolean {
  const first = at(entry, "port") ?? null;
  if (portProtocol(entry) !== protocol) return false;
  if (typeof first === "string") return names.includes(first);
  return typeof first !== "number" || (number >= first && number <= numberAt(entry, first, "endPort"));
}

export const formatPort = ({ number, protocol }: Pick<Port, "number" | "protocol">): string => `${number}/${protocol}`;
