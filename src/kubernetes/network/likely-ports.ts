// Tells on which ports a pod probably listens. A program may listen on a port that its pod does not declare.

import type { V1Pod, V1Service } from "@kubernetes/client-node";
import { listContainers } from "../../core/kube/containers.ts";
import { at, type Kube, listAt, textAt } from "../../core/kube/fields.ts";

const monitoringPort = /metric|prom|health|admin|debug|status|stats|monitor|manage|telemetry|jmx|pprof|probe/;
const probes = ["readinessProbe", "livenessProbe", "startupProbe"] as const;
const maxPort = 65_535;

/** The numbers in its ports, probes, arguments and variables. The port of another host's address does not count. */
export function mentionedPorts(pod: Kube<V1Pod>): readonly number[] {
  const fields = listContainers(pod.spec, "app-first").map((container) => [
    listAt(container, "ports").map((declared) => at(declared, "containerPort")),
    listAt(container, "env").map((variable) => textAt(variable, "value").replace(/[a-z][\w.-]*:\d+/g, "")),
    at(container, "command"),
    at(container, "args"),
    probes.map((probe) => [
      at(container, probe, "httpGet", "port"),
      at(container, probe, "tcpSocket", "port"),
      at(container, probe, "grpc", "port"),
    ]),
  ]);

  const numbers = JSON.stringify(fields).match(/(?<![\d.])[1-9]\d{0,4}(?![\d.])/g) ?? [];
  return [...new Set(numbers.map(Number))].filter((number) => number <= maxPort);
}

/**
 * Whether the Service should lead to a port that the pod mentions. A main container that declares a port which is not
 * for monitoring probably lists them all. Callers of a headless Service choose the port themselves.
 */
export function expectsMentionedPort(service: Kube<V1Service>, pod: Kube<V1Pod>): boolean {
  const [main] = listAt(pod, "spec", "containers");
  const declaresAppPort = listAt(main, "ports").some((port) => !monitoringPort.test(textAt(port, "name")));
  return declaresAppPort && textAt(service, "spec", "clusterIP") !== "None";
}
