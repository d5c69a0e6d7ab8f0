// Finds network policies that cut a workload off. Policies are additive: what one allows is allowed.
import { at, type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import { type KubeObject, labelsOf } from "../../../core/kube/kube.ts";
import { dayMs } from "../../../core/time/duration.ts";
import { selectorMatches } from "../../../kubernetes/selector.ts";
import { inSameNamespace, podsBehind, portsIn } from "../backends.ts";
import { brief } from "../brief.ts";
import type { Cause } from "../cause.ts";
import { linesOf, unresolved } from "../logged.ts";
import { nameOf } from "../named.ts";
import { formatPodCount, groupPodsBySymptom, isWanted, onWorkload, problemSince } from "../pod-groups.ts";
import { isReady } from "../release.ts";
import { momentAt } from "../times.ts";
import type { World } from "../world.ts";

type Direction = "Ingress" | "Egress";

/** An older policy is assumed to allow what is needed, perhaps through the network plugin's own kinds of rules. */
const newMs = dayMs;

const policiesOn = (world: World, pod: KubeObject, direction: Direction): readonly KubeObject[] =>
  world.all("NetworkPolicy").filter((policy) => {
    const types = listAt(policy, "spec", "policyTypes");
    const isOfType = types.length === 0 ? direction === "Ingress" : types.includes(direction);
    return (
      isOfType && inSameNamespace(policy, pod) && selectorMatches(at(policy, "spec", "podSelector"), labelsOf(pod))
    );
  });

/** Whether any rule lets anybody use the port. */
const allows = (policy: KubeObject, direction: Direction, port: number, name: string): boolean =>
  listAt(policy, "spec", direction.toLowerCase()).some((rule) => {
    const ports = listAt(rule, "ports");
    return ports.length === 0 || ports.some((one) => isPort(one, port, name));
  });

function isPort(rule: Json, port: number, name: string): boolean {
  const wanted = at(rule, "port");
  if (wanted === undefined || wanted === name) return true;
  return typeof wanted === "number" && port >= wanted && port <= numberAt(rule, wanted, "endPort");
}

const changedIn = (policy: KubeObject): number =>
  Math.max(
    momentAt(policy, "metadata", "creationTimestamp") ?? 0,
    ...listAt(policy, "metadata", "managedFields").map((one) => momentAt(one, "time") ?? 0),
  );

const newest = (policies: readonly KubeObject[]): KubeObject | undefined =>
  policies.toSorted((a, b) => changedIn(b) - changedIn(a))[0];

const blocksAll: Cause = {
  slug: "network-policy-blocks",
  layer: "network",
  comesFrom: [],
  means: "A new network policy lets nobody connect to the port that a service leads to.",
  shownBy: "The rules of all policies that select the pods; none allows the port.",
  fix: "Add a rule for who needs the service.",
  find: (world) =>
    world.all("Service").flatMap((service) => {
      const pod = podsBehind(world, service).find(isReady);
      // A headless service only provides DNS names.
      if (pod === undefined || textAt(service, "spec", "clusterIP") === "None") return [];
      const policies = policiesOn(world, pod, "Ingress");
      const policy = newest(policies);
      if (policy === undefined || world.at - changedIn(policy) > newMs) return [];
      const ports = listAt(service, "spec", "ports").map((port) => targetOf(pod, port));
      const isOpen = ports.some(({ port, name }) => policies.some((one) => allows(one, "Ingress", port, name)));
      if (isOpen || ports.length === 0) return [];
      const { namespace, name } = nameOf(policy);
      return [
        {
          object: nameOf(policy),
          since: changedIn(policy),
          harmed: [nameOf(world.workload(pod)), nameOf(service)],
          says: `The network policy ${name} lets nobody connect to ${nameOf(service).name}`,
          evidence: [
            {
              says: `No rule of ${policies.map((one) => nameOf(one).name).join(", ")} allows port ${ports[0]?.port}.`,
              weight: 80,
            },
          ],
          next: [
            {
              kind: "edit",
              says: "To see its rules:",
              paste: `kubectl describe networkpolicy ${name} --namespace ${namespace}`,
            },
          ],
        },
      ];
    }),
};

/** The number and the name under which a container listens. */
function targetOf(pod: KubeObject, port: Json): { readonly port: number; readonly name: string } {
  const target = at(port, "targetPort") ?? at(port, "port");
  const declared = portsIn(pod).find((one) => [at(one, "name"), at(one, "containerPort")].includes(target));
  const number = typeof target === "number" ? target : numberAt(declared, 0, "containerPort");
  return { port: number, name: textAt(declared, "name") };
}

const blocksNames: Cause = {
  slug: "network-policy-blocks-dns",
  layer: "configuration",
  means: "Network policies let pods send only to some ports, and port 53 is not among them: no name can be resolved.",
  shownBy: "The rules of all policies that select the pods, and their logs.",
  fix: "Allow port 53, UDP and TCP, to kube-system.",
  find: (world) =>
    groupPodsBySymptom(world, (pod) => {
      if (!isWanted(pod)) return null;
      const said = linesOf(world, pod).findLast((line) => unresolved.test(line));
      const policies = policiesOn(world, pod, "Egress");
      const policy = newest(policies);
      if (said === undefined || policy === undefined) return null;
      if (policies.some((one) => allows(one, "Egress", 53, ""))) return null;
      return { key: nameOf(policy).name, since: problemSince(world, pod, ["BackOff"]), said, policy };
    }).map((group) => {
      const { policy, said } = group.sign;
      return {
        ...onWorkload(group),
        object: nameOf(policy),
        says: `The network policy ${nameOf(policy).name} keeps ${formatPodCount(world, group)} from resolving names`,
        evidence: [
          { says: "No rule allows port 53.", weight: 60 },
          { says: `The log says: ${brief(said.trim(), 200)}`, weight: 30 },
        ],
        next: [{ kind: "edit", says: "Add to its egress rules:", paste: names }],
      };
    }),
};

const names = `- to:
    - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } }
  ports:
    - { port: 53, protocol: UDP }
    - { port: 53, protocol: TCP }`;

export const policyCauses: readonly Cause[] = [blocksNames, blocksAll];
