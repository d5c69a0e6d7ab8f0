// Works out which pods are the ready endpoints of a Service, as the EndpointSlice controller does.

import type { V1Pod, V1Service, V1ServicePort } from "@kubernetes/client-node";
import { type Digest, digestOf } from "../../core/json/digest.ts";
import { at, type Kube, type KubeValue, listAt, mapAt, numberAt } from "../../core/kube/fields.ts";
import { type KubeObject, type Locator, labelsOf, resourceName } from "../../core/kube/kube.ts";
import { podOf } from "../affected/workloads.ts";
import { hasEnded } from "../config-maps/pod-owners.ts";
import { isTrue } from "../find-condition.ts";
import { mentionedPorts } from "./likely-ports.ts";
import { containerPorts, portProtocol, targetPort } from "./ports.ts";

export interface Serving {
  readonly hasReadyPod: boolean;
  /** The ready pods that at least one port leads to. */
  readonly pods: readonly KubeObject[];
  /** The Service's ports that lead to a ready pod, as `80/TCP`. */
  readonly served: readonly string[];
  readonly unserved: readonly string[];
}

const portKey = (port: KubeValue<V1ServicePort>): string => `${numberAt(port, 0, "port")}/${portProtocol(port)}`;

/** A pod that lacks a named target port is left out of that port's endpoints. A headless Service may have no ports. */
export function hasTargetPort(service: Kube<V1Service>, pod: KubeObject): boolean {
  const ports = listAt(service, "spec", "ports");
  return ports.length === 0 || ports.some((port) => targetPort(pod, port).number !== 0);
}

/** `selected` are the pods that the Service's selector matches. */
export function findServing(service: Kube<V1Service>, selected: readonly KubeObject[]): Serving {
  const takesUnready = at(service, "spec", "publishNotReadyAddresses") === true;
  const ready = selected.filter((pod) => !hasEnded(pod) && (takesUnready || isTrue(pod, "Ready")));

  const ports = listAt(service, "spec", "ports");
  const isServed = (port: KubeValue<V1ServicePort>): boolean => ready.some((pod) => targetPort(pod, port).number !== 0);
  return {
    hasReadyPod: ready.length > 0,
    pods: ready.filter((pod) => hasTargetPort(service, pod)),
    served: ports.filter(isServed).map(portKey),
    unserved: ports.filter((port) => !isServed(port)).map(portKey),
  };
}

/** Keeps what a Service's selector and ports are compared with. Of arguments, variables and probes it keeps only numbers. */
export function trimTemplate(template: Kube<V1Pod>): KubeObject {
  const [main] = listAt(template, "spec", "containers");
  const ports = listAt(main, "ports");
  const rest = {
    ports: containerPorts(template).filter((port) => !ports.includes(port)),
    args: mentionedPorts(template),
  };
  return { metadata: { labels: labelsOf(template) }, spec: { containers: [{ ports }, rest] } };
}

/** Covers the fields of a Service, a workload or a pod that decide endpoints. It is the same with and without defaults. */
export function routingDigest(ref: Locator, object: KubeObject): Digest {
  if (resourceName(ref) === "services") {
    const service: Kube<V1Service> = object;
    const ports = listAt(service, "spec", "ports").map((port) => [
      portKey(port),
      at(port, "targetPort") ?? numberAt(port, 0, "port"),
    ]);
    return digestOf({ selector: mapAt(service, "spec", "selector"), ports });
  }

  const pod = podOf(object);
  const ports = containerPorts(pod).map((port) => [
    at(port, "name") ?? "",
    numberAt(port, 0, "containerPort"),
    portProtocol(port),
  ]);
  return digestOf({ labels: labelsOf(pod), ports });
}
