// Finds services whose target port no container declares.
import { at, type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import { podsBehind, portsIn } from "../backends.ts";
import type { Cause } from "../cause.ts";
import { nameOf } from "../named.ts";

const missingPort: Cause = {
  slug: "service-port-missing",
  layer: "network",
  comesFrom: [],
  means: "A service leads to a named port that no container of its pods has.",
  shownBy: "The service's targetPort and the ports of the containers.",
  fix: "Name the container's port so, or give the service the right one.",
  find: (world) =>
    world.all("Service").flatMap((service) => {
      const pods = podsBehind(world, service);
      const names = new Set(pods.flatMap(portsIn).map((port) => textAt(port, "name")));
      const ports = listAt(service, "spec", "ports");
      const isMissing = (port: Json): boolean => ![...names, ""].includes(textAt(port, "targetPort"));
      const [wrong] = ports;
      const [pod] = pods;
      // Where one port fits, another may be for what is switched off, such as metrics.
      if (wrong === undefined || pod === undefined || !ports.every(isMissing)) return [];
      const there = [...names].filter((name) => name !== "");
      return [
        {
          object: nameOf(service),
          since: null,
          harmed: [nameOf(world.workload(pod)), nameOf(service)],
          says: `The service ${nameOf(service).name} leads to the port “${textAt(wrong, "targetPort")}”, which no container has`,
          evidence: [
            {
              says: there.length === 0 ? "The containers name no port." : `They have: ${there.join(", ")}.`,
              weight: 90,
            },
          ],
          next: [{ kind: "edit", says: `Correct targetPort of the service ${nameOf(service).name}.` }],
        },
      ];
    }),
};

const otherPort: Cause = {
  slug: "service-port-undeclared",
  layer: "network",
  isRisk: true,
  means:
    "A service leads to a port that its containers don't declare. It may still be right: declaring ports is up to people.",
  shownBy: "The service's targetPort and the ports of the containers.",
  fix: "See which port the program listens on.",
  find: (world) =>
    world.all("Service").flatMap((service) => {
      const [pod] = podsBehind(world, service);
      const declared = pod === undefined ? [] : portsIn(pod).map((port) => numberAt(port, 0, "containerPort"));
      const wanted = listAt(service, "spec", "ports").map((port) => at(port, "targetPort") ?? at(port, "port"));
      // One matching port is enough: the other ports may just be undeclared.
      const isOther = wanted.every((port) => typeof port === "number" && !declared.includes(port));
      if (pod === undefined || declared.length === 0 || wanted.length === 0 || !isOther) return [];
      return [
        {
          object: nameOf(service),
          since: null,
          harmed: [nameOf(world.workload(pod))],
          next: [],
          says: `The service ${nameOf(service).name} leads to port ${wanted.join(", ")}, and the containers declare ${declared.join(", ")}`,
          evidence: [{ says: "No port of the service is one that they declare.", weight: 50 }],
        },
      ];
    }),
};

export const servicePorts: readonly Cause[] = [missingPort, otherPort];
