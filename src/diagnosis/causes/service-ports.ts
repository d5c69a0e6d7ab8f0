// Finds services whose target port or protocol does not fit the containers behind them.
import { memoizeWeak } from "../../core/async/memoize.ts";
import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { expectsMentionedPort, mentionedPorts } from "../../kubernetes/network/likely-ports.ts";
import { containerPorts, portProtocol } from "../../kubernetes/network/ports.ts";
import { intendedPort, servicePods } from "../backends.ts";
import type { Cause } from "../cause.ts";
import { isRoute, routeBackendRefs } from "../custom/references.ts";
import { callsOf } from "../network/calls.ts";
import { portsDifferSince } from "../network/service-ports.ts";
import { nameOf, objectKey } from "../object-names.ts";
import { isReady } from "../release.ts";
import type { Snapshot } from "../snapshot.ts";
import { ingressBackends } from "./ingress.ts";

/** Returns a key `SERVICE PORT` for each port, by number or name, that an ingress, a route or a caller uses. */
const usedPorts = memoizeWeak(
  (snapshot: Snapshot): ReadonlySet<string> =>
    new Set([
      ...snapshot
        .all("Ingress")
        .flatMap((ingress) =>
          ingressBackends(ingress).map(
            ({ service, port }) => `${objectKey({ ...nameOf(ingress), kind: "Service", name: service })} ${port}`,
          ),
        ),
      ...snapshot.custom
        .filter(isRoute)
        .flatMap((route) => routeBackendRefs(route).map((backend) => `${objectKey(backend)} ${backend.port}`)),
      ...callsOf(snapshot).map(({ service, port }) => `${objectKey(service)} ${port}`),
    ]),
);

/** If one port matches, another may belong to a disabled feature, such as metrics. It counts only if it is used. */
function unmatchedPorts(snapshot: Snapshot, service: KubeObject, isWrong: (port: Json) => boolean): readonly Json[] {
  const ports = listAt(service, "spec", "ports");
  const wrong = ports.filter(isWrong);
  const isUsed = (port: Json) =>
    ["port", "name"].some((field) => usedPorts(snapshot).has(`${objectKey(nameOf(service))} ${at(port, field)}`));
  return wrong.length === ports.length ? wrong : wrong.filter(isUsed);
}

const serviceFindingFields = (snapshot: Snapshot, service: KubeObject, pod: KubeObject) => ({
  object: nameOf(service),
  since: portsDifferSince(service, servicePods(snapshot, service)),
  harmed: [nameOf(snapshot.workload(pod)), nameOf(service)],
});

const servicesWithPods = (snapshot: Snapshot) =>
  snapshot.all("Service").flatMap((service) => {
    const pods = servicePods(snapshot, service);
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
  find: (snapshot) =>
    servicesWithPods(snapshot).flatMap(({ service, pods, pod, name }) => {
      const names = new Set(pods.flatMap(containerPorts).map((port) => textAt(port, "name")));
      const [wrong] = unmatchedPorts(snapshot, service, (port) => ![...names, ""].includes(textAt(port, "targetPort")));
      if (wrong === undefined) return [];
      const portNames = [...names].filter((portName) => portName !== "");
      return [
        {
          ...serviceFindingFields(snapshot, service, pod),
          message: `The service ${name} leads to the port “${textAt(wrong, "targetPort")}”, which no container has`,
          evidence: [
            {
              message: portNames.length === 0 ? "The containers name no port." : `They have: ${portNames.join(", ")}.`,
              weight: 90,
            },
          ],
          next: [{ kind: "edit", message: `Correct targetPort of the service ${name}.` }],
        },
      ];
    }),
};

const declaredPorts = (pod: KubeObject): readonly number[] =>
  containerPorts(pod).map((port) => numberAt(port, 0, "containerPort"));

/** A port need not be declared. A probe, an argument or a variable that names it also shows that the program listens on it. */
const mayListen = (pod: KubeObject, port: number): boolean => mentionedPorts(pod).includes(port);

/** `isConfident` means that the main container declares a port that is not for monitoring, so its list is probably complete. */
const undeclaredPortFinder =
  (isConfident: boolean): Cause["find"] =>
  (snapshot) =>
    servicesWithPods(snapshot).flatMap(({ service, pods, pod, name }) => {
      const declared = declaredPorts(pod);
      const isWrong = (port: Json) =>
        textAt(port, "targetPort") === "" &&
        !pods.some((backend) => mayListen(backend, intendedPort(backend, port).number));
      const undeclaredPorts =
        declared.length === 0
          ? []
          : unmatchedPorts(snapshot, service, isWrong).map((port) => intendedPort(pod, port).number);
      const [main] = listAt(pod, "spec", "containers");
      if (undeclaredPorts.length === 0 || expectsMentionedPort(service, pod) !== isConfident) return [];
      const passesProbe = at(main, "readinessProbe") !== undefined && isReady(pod);
      return [
        {
          ...serviceFindingFields(snapshot, service, pod),
          message: `The service ${name} leads to port ${undeclaredPorts.join(", ")}, and the containers declare ${declared.join(", ")}`,
          evidence: [
            { message: "No port, probe, argument or variable of theirs names it.", weight: isConfident ? 65 : 50 },
            ...(isConfident && passesProbe
              ? [{ message: "Their readiness probe passes without it.", weight: 10 }]
              : []),
          ],
          next: isConfident
            ? [
                {
                  kind: "edit" as const,
                  message: `Set targetPort of the service ${name} to the port that the program listens on.`,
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
  find: undeclaredPortFinder(true),
};

const unconfirmedPort: Cause = {
  slug: "service-port-unconfirmed",
  layer: "network",
  isRisk: true,
  means:
    "A service leads to a port that its containers don't declare. It may be right: they declare only ports for monitoring, or the service is headless.",
  shownBy: "The service's targetPort and the ports of the containers.",
  fix: "See which port the program listens on.",
  find: undeclaredPortFinder(false),
};

const otherProtocol: Cause = {
  slug: "service-protocol-differs",
  layer: "network",
  comesFrom: [],
  means:
    "A service forwards TCP to a port that the container has as UDP, or the reverse. A port without a protocol is TCP.",
  shownBy: "The protocols of the service's port and of the container's.",
  fix: "Give the service's port the container's protocol.",
  find: (snapshot) =>
    servicesWithPods(snapshot).flatMap(({ service, pod, name }) => {
      const targets = listAt(service, "spec", "ports").map((port) => intendedPort(pod, port));
      const protocolsOf = (number: number) =>
        containerPorts(pod)
          .filter((entry) => at(entry, "containerPort") === number)
          .map(portProtocol);
      // A service may offer both protocols where the container declares one.
      const wrong = targets.find(
        ({ number }) =>
          protocolsOf(number).length > 0 &&
          !targets.some((target) => target.number === number && protocolsOf(number).includes(target.protocol)),
      );
      if (wrong === undefined) return [];
      const [right] = protocolsOf(wrong.number);
      return [
        {
          ...serviceFindingFields(snapshot, service, pod),
          message: `The service ${name} forwards ${wrong.protocol} to port ${wrong.number}, which the container has as ${right}`,
          evidence: [{ message: `No port of the service forwards ${right} to it.`, weight: 80 }],
          next: [{ kind: "edit", message: `Set the protocol of that port to ${right} in the service ${name}.` }],
        },
      ];
    }),
};

const selectsTooMuch: Cause = {
  slug: "service-selects-too-much",
  layer: "network",
  comesFrom: [],
  means:
    "A service's selector also matches the pods of a workload that does not have its port, so a share of the connections is refused.",
  shownBy: "The ready pods behind the service, and their ports.",
  fix: "Add a label to the selector that only the right pods have.",
  find: (snapshot) =>
    servicesWithPods(snapshot).flatMap(({ service, pods, name }) => {
      // Kubernetes leaves out the pods that lack a named port.
      const [port] = listAt(service, "spec", "ports").filter((entry) => textAt(entry, "targetPort") === "");
      if (port === undefined || textAt(service, "spec", "clusterIP") === "None") return [];
      const serves = (pod: KubeObject) =>
        listAt(service, "spec", "ports").some((entry) => mayListen(pod, intendedPort(pod, entry).number));
      const right = pods.find((pod) => declaredPorts(pod).includes(intendedPort(pod, port).number));
      const wrong =
        right &&
        pods.find((pod) => isReady(pod) && snapshot.workload(pod) !== snapshot.workload(right) && !serves(pod));
      if (right === undefined || wrong === undefined) return [];
      const [intendedName, otherName] = [right, wrong].map((pod) => nameOf(snapshot.workload(pod)).name);
      return [
        {
          ...serviceFindingFields(snapshot, service, right),
          // It began with the selector or with those pods, and not with the ports.
          since: null,
          message: `The service ${name} also leads to the pods of ${otherName}, which don't have port ${intendedPort(right, port).number}`,
          evidence: [{ message: `Its selector matches both ${intendedName} and ${otherName}.`, weight: 70 }],
          next: [
            {
              kind: "edit",
              message: `Add a label to the selector of the service ${name} that only the pods of ${intendedName} have.`,
            },
          ],
        },
      ];
    }),
};

export const servicePortCauses: readonly Cause[] = [
  missingPort,
  otherPort,
  unconfirmedPort,
  otherProtocol,
  selectsTooMuch,
];
