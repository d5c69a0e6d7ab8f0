// Finds services whose target port or protocol does not fit the containers behind them.
import { memoizeWeak } from "../../../core/async/memoize.ts";
import { at, type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import { listContainers } from "../../../core/kube/containers.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { podsBehind, portsIn, protocolOf, targetOf } from "../backends.ts";
import type { Cause } from "../cause.ts";
import { backendRefsOf, isRoute } from "../custom/references.ts";
import { keyOf, nameOf } from "../named.ts";
import { callsOf } from "../network/calls.ts";
import { isReady } from "../release.ts";
import type { World } from "../world.ts";
import { ingressBackends } from "./ingress.ts";

/** `SERVICE PORT` for each port, by number or name, that an ingress, a route or a caller uses. */
const usedPorts = memoizeWeak(
  (world: World): ReadonlySet<string> =>
    new Set([
      ...world
        .all("Ingress")
        .flatMap((one) =>
          ingressBackends(one).map(
            ({ service, port }) => `${keyOf({ ...nameOf(one), kind: "Service", name: service })} ${port}`,
          ),
        ),
      ...world.custom.filter(isRoute).flatMap((one) => backendRefsOf(one).map((to) => `${keyOf(to)} ${to.port}`)),
      ...callsOf(world).map(({ service, port }) => `${keyOf(service)} ${port}`),
    ]),
);

/** If one port matches, another may belong to a disabled feature, such as metrics. It counts only if it is used. */
function unfit(world: World, service: KubeObject, isWrong: (port: Json) => boolean): readonly Json[] {
  const ports = listAt(service, "spec", "ports");
  const wrong = ports.filter(isWrong);
  const isUsed = (port: Json) =>
    ["port", "name"].some((field) => usedPorts(world).has(`${keyOf(nameOf(service))} ${at(port, field)}`));
  return wrong.length === ports.length ? wrong : wrong.filter(isUsed);
}

const onService = (world: World, service: KubeObject, pod: KubeObject) => ({
  object: nameOf(service),
  since: null,
  harmed: [nameOf(world.workload(pod)), nameOf(service)],
});

const withPods = (world: World) =>
  world.all("Service").flatMap((service) => {
    const pods = podsBehind(world, service);
    const pod = pods.find(isReady) ?? pods[0];
    return pod === undefined ? [] : [{ service, pods, pod, name: nameOf(service).name }];
  });

const missingPort: Cause = {
  slug: "service-port-missing",
  layer: "network",
  comesFrom: [],
  means: "A service leads to a named port that no container of its pods has.",
  shownBy: "The service's targetPort and the ports of the containers.",
  fix: "Name the container's port so, or give the service the right one.",
  find: (world) =>
    withPods(world).flatMap(({ service, pods, pod, name }) => {
      const names = new Set(pods.flatMap(portsIn).map((port) => textAt(port, "name")));
      const [wrong] = unfit(world, service, (port) => ![...names, ""].includes(textAt(port, "targetPort")));
      if (wrong === undefined) return [];
      const there = [...names].filter((one) => one !== "");
      return [
        {
          ...onService(world, service, pod),
          says: `The service ${name} leads to the port “${textAt(wrong, "targetPort")}”, which no container has`,
          evidence: [
            {
              says: there.length === 0 ? "The containers name no port." : `They have: ${there.join(", ")}.`,
              weight: 90,
            },
          ],
          next: [{ kind: "edit", says: `Correct targetPort of the service ${name}.` }],
        },
      ];
    }),
};

const declaredIn = (pod: KubeObject): readonly number[] =>
  portsIn(pod).map((port) => numberAt(port, 0, "containerPort"));

/** A port need not be declared. A probe, an argument or a variable that names it also shows that the program listens on it. */
const mayListen = (pod: KubeObject, port: number): boolean =>
  new RegExp(`(?<![\\d.])${port}(?![\\d.])`).test(
    JSON.stringify(
      listContainers(pod.spec, "app-first").map((one) => [
        listAt(one, "ports").map((declared) => at(declared, "containerPort")),
        listAt(one, "env").map((variable) => textAt(variable, "value").replace(/[a-z][\w.-]*:\d+/g, "")),
        ...["command", "args"].map((field) => at(one, field)),
        ...["readiness", "liveness", "startup"].flatMap((probe) =>
          ["httpGet", "tcpSocket", "grpc"].map((how) => at(one, `${probe}Probe`, how, "port")),
        ),
      ]),
    ),
  );

const sidePort = /metric|prom|health|admin|debug|status|stats|monitor|manage|telemetry|jmx|pprof|probe/;

/**
 * `isSure` means that each container declares a port that is not for monitoring, so its author does declare the ports
 * that it serves.
 */
const undeclared =
  (isSure: boolean): Cause["find"] =>
  (world) =>
    withPods(world).flatMap(({ service, pods, pod, name }) => {
      const declared = declaredIn(pod);
      const isWrong = (port: Json) =>
        textAt(port, "targetPort") === "" && !pods.some((one) => mayListen(one, targetOf(one, port).number));
      const wanted =
        declared.length === 0 ? [] : unfit(world, service, isWrong).map((port) => targetOf(pod, port).number);
      const [main] = listAt(pod, "spec", "containers");
      const isDeclaring = listAt(main, "ports").some((port) => !sidePort.test(textAt(port, "name")));
      // Callers of a headless service choose the port themselves.
      if (wanted.length === 0 || (isDeclaring && textAt(service, "spec", "clusterIP") !== "None") !== isSure) return [];
      const probed = at(main, "readinessProbe") !== undefined && isReady(pod);
      return [
        {
          ...onService(world, service, pod),
          says: `The service ${name} leads to port ${wanted.join(", ")}, and the containers declare ${declared.join(", ")}`,
          evidence: [
            { says: "No port, probe, argument or variable of theirs names it.", weight: isSure ? 65 : 50 },
            ...(isSure && probed ? [{ says: "Their readiness probe passes without it.", weight: 10 }] : []),
          ],
          next: isSure
            ? [
                {
                  kind: "edit" as const,
                  says: `Set targetPort of the service ${name} to the port that the program listens on.`,
                },
              ]
            : [],
        },
      ];
    });

const otherPort: Cause = {
  slug: "service-port-undeclared",
  layer: "network",
  comesFrom: [],
  means:
    "A service leads to another port than the one that its containers declare, so connections are probably refused.",
  shownBy: "The service's targetPort, and the ports, probes, arguments and variables of the containers.",
  fix: "See which port the program listens on, and correct targetPort.",
  find: undeclared(true),
};

const unconfirmedPort: Cause = {
  slug: "service-port-unconfirmed",
  layer: "network",
  isRisk: true,
  means:
    "A service leads to a port that its containers don't declare. It may be right: they declare only ports for monitoring, or the service is headless.",
  shownBy: "The service's targetPort and the ports of the containers.",
  fix: "See which port the program listens on.",
  find: undeclared(false),
};

const otherProtocol: Cause = {
  slug: "service-protocol-differs",
  layer: "network",
  comesFrom: [],
  means:
    "A service forwards TCP to a port that the container has as UDP, or the reverse. A port without a protocol is TCP.",
  shownBy: "The protocols of the service's port and of the container's.",
  fix: "Give the service's port the container's protocol.",
  find: (world) =>
    withPods(world).flatMap(({ service, pod, name }) => {
      const targets = listAt(service, "spec", "ports").map((port) => targetOf(pod, port));
      const protocolsOf = (number: number) =>
        portsIn(pod)
          .filter((one) => at(one, "containerPort") === number)
          .map(protocolOf);
      // A service may offer both protocols where the container declares one.
      const wrong = targets.find(
        ({ number }) =>
          protocolsOf(number).length > 0 &&
          !targets.some((one) => one.number === number && protocolsOf(number).includes(one.protocol)),
      );
      if (wrong === undefined) return [];
      const [right] = protocolsOf(wrong.number);
      return [
        {
          ...onService(world, service, pod),
          says: `The service ${name} forwards ${wrong.protocol} to port ${wrong.number}, which the container has as ${right}`,
          evidence: [{ says: `No port of the service forwards ${right} to it.`, weight: 80 }],
          next: [{ kind: "edit", says: `Set the protocol of that port to ${right} in the service ${name}.` }],
        },
      ];
    }),
};

const strangers: Cause = {
  slug: "service-selects-too-much",
  layer: "network",
  comesFrom: [],
  means:
    "A service's selector also matches the pods of a workload that does not have its port, so a share of the connections is refused.",
  shownBy: "The ready pods behind the service, and their ports.",
  fix: "Add a label to the selector that only the right pods have.",
  find: (world) =>
    withPods(world).flatMap(({ service, pods, name }) => {
      // Kubernetes leaves out the pods that lack a named port.
      const [port] = listAt(service, "spec", "ports").filter((one) => textAt(one, "targetPort") === "");
      if (port === undefined || textAt(service, "spec", "clusterIP") === "None") return [];
      const serves = (pod: KubeObject) =>
        listAt(service, "spec", "ports").some((one) => mayListen(pod, targetOf(pod, one).number));
      const right = pods.find((pod) => declaredIn(pod).includes(targetOf(pod, port).number));
      const wrong =
        right && pods.find((pod) => isReady(pod) && world.workload(pod) !== world.workload(right) && !serves(pod));
      if (right === undefined || wrong === undefined) return [];
      const [own, other] = [right, wrong].map((pod) => nameOf(world.workload(pod)).name);
      return [
        {
          ...onService(world, service, right),
          says: `The service ${name} also leads to the pods of ${other}, which don't have port ${targetOf(right, port).number}`,
          evidence: [{ says: `Its selector matches both ${own} and ${other}.`, weight: 70 }],
          next: [
            {
              kind: "edit",
              says: `Add a label to the selector of the service ${name} that only the pods of ${own} have.`,
            },
          ],
        },
      ];
    }),
};

export const servicePorts: readonly Cause[] = [missingPort, otherPort, unconfirmedPort, otherProtocol, strangers];
