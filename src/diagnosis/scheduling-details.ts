// Names what keeps a pod off the nodes: the label, the topology key, the port, the volume or the request.
import { at, type Json, listAt, mapAt, numberAt, textAt } from "../core/json/json.ts";
import { type KubeObject, labelsOf } from "../core/kube/kube.ts";
import { containersOf, containerText } from "../kubernetes/health/containers.ts";
import { isCordoned, maxAllocatable, selectsNode, taintText, untoleratedTaints } from "../kubernetes/node-rules.ts";
import { cpuMillicores, parseQuantity } from "../kubernetes/quantity.ts";
import { podDependencies } from "../kubernetes/relations/pod-dependencies.ts";
import { selectorMatches } from "../kubernetes/selectors/matches.ts";
import { selectorText } from "../kubernetes/selectors/text.ts";
import type { Evidence } from "./finding.ts";
import type { Snapshot } from "./snapshot.ts";
import type { UnscheduledPod } from "./unscheduled.ts";

const requiredAffinityKey = "requiredDuringSchedulingIgnoredDuringExecution";

/** Returns text to follow the obstacle's sentence, or "" if the facts have no detail. */
export function obstacleDetail(snapshot: Snapshot, pod: KubeObject, { obstacle, exclusion }: UnscheduledPod): string {
  switch (obstacle) {
    case "selector":
      return describeUnmetLabels(snapshot, pod);
    case "spread":
      return describeSpread(pod, exclusion.reason);
    case "neighbours":
      return describeAffinity(pod, exclusion.reason);
    case "port":
      return formatFew(podHostPorts(pod).map((port) => `port ${port}`));
    case "place":
      return describeVolumePlaces(snapshot, pod);
    case "claim":
      return formatFew(
        podClaims(pod)
          .filter((claim) => textAt(snapshot.get(claim), "status", "phase") !== "Bound")
          .map(({ name }) => name),
      );
    case "exclusive":
      return describeHolders(snapshot, pod);
    case "other":
      return exclusion.reason;
    case "cordon":
    case "taint":
    case "room":
    case "attachments":
      return "";
  }
}

const formatFew = (words: readonly string[]): string => {
  const all = [...new Set(words)];
  return `${all.slice(0, 4).join(", ")}${all.length > 4 ? ", …" : ""}`;
};

/** Formats a requirement, such as `pool=spot` or `zone in (a,b)`. */
function requirementText(value: Json): string {
  const [key, operator, values] = [textAt(value, "key"), textAt(value, "operator"), listAt(value, "values")];
  if (operator === "In" && values.length === 1) return `${key}=${values[0]}`;
  return selectorText({ matchExpressions: [value] }) || `${key} ${operator} ${values.join(",")}`;
}

/** Returns what a pod's spec requires of a node's labels: its node selector, and the first term of its node affinity. */
const nodeRequirements = (spec: Json | undefined): readonly Json[] => [
  ...Object.entries(mapAt(spec, "nodeSelector")).map(([key, value]) => ({ key, operator: "In", values: [value] })),
  ...listAt(spec, "affinity", "nodeAffinity", requiredAffinityKey, "nodeSelectorTerms", 0, "matchExpressions"),
];

export const nodeRequirementsText = (spec: Json | undefined): string =>
  nodeRequirements(spec).map(requirementText).join(" and ");

function describeUnmetLabels(snapshot: Snapshot, pod: KubeObject): string {
  const [nodes, requirements] = [snapshot.all("Node"), nodeRequirements(pod.spec)];
  if (requirements.length === 0) return "";
  const unmet = requirements.find(
    (requirement) => !nodes.some((node) => selectorMatches({ matchExpressions: [requirement] }, labelsOf(node))),
  );
  // Without all nodes, the bot can't claim that none has the label.
  if (unmet === undefined || nodes.length === 0 || nodes.some((node) => selectsNode(pod, node)))
    return `it asks for ${nodeRequirementsText(pod.spec)}`;
  const values = nodes.map((node) => textAt(labelsOf(node), textAt(unmet, "key"))).filter((value) => value !== "");
  return `no node has ${requirementText(unmet)}${values.length === 0 ? "" : `, only ${formatFew(values.toSorted())}`}`;
}

function describeSpread(pod: KubeObject, reason: string): string {
  const rules = listAt(pod, "spec", "topologySpreadConstraints").filter(
    (rule) => textAt(rule, "whenUnsatisfiable") !== "ScheduleAnyway",
  );
  if (rules.length === 0) return "";
  return reason.includes("missing required label")
    ? `they lack the label ${rules.map((rule) => textAt(rule, "topologyKey")).join(" or ")}`
    : formatFew(rules.map((rule) => `maxSkew ${numberAt(rule, 1, "maxSkew")} over ${textAt(rule, "topologyKey")}`));
}

function describeAffinity(pod: KubeObject, reason: string): string {
  if (reason.includes("existing pods")) return "the anti-affinity of pods that run there keeps it away";
  const isAntiAffinity = reason.includes("anti-affinity");
  return formatFew(
    listAt(pod, "spec", "affinity", isAntiAffinity ? "podAntiAffinity" : "podAffinity", requiredAffinityKey).map(
      (rule) =>
        `it ${isAntiAffinity ? "must not" : "must"} share ${textAt(rule, "topologyKey")} with a pod that has ${selectorText(at(rule, "labelSelector"))}`,
    ),
  );
}

const podHostPorts = (pod: KubeObject): readonly number[] =>
  containersOf(pod)
    .flatMap(({ spec }) => listAt(spec, "ports").map((port) => numberAt(port, 0, "hostPort")))
    .filter((port) => port > 0);

const podClaims = (pod: KubeObject) => podDependencies(pod).filter(({ kind }) => kind === "PersistentVolumeClaim");

/** Returns the pod's claims whose volumes only some nodes can use, with the terms that select those nodes. */
const nodeBoundClaims = (snapshot: Snapshot, pod: KubeObject) =>
  podClaims(pod).flatMap((claim) => {
    const name = textAt(snapshot.get(claim), "spec", "volumeName");
    const volume = snapshot.get({ kind: "PersistentVolume", namespace: "", name });
    const terms = listAt(volume, "spec", "nodeAffinity", "required", "nodeSelectorTerms");
    return terms.length === 0 ? [] : [{ claim, terms: terms.map((term) => listAt(term, "matchExpressions")) }];
  });

const reachesVolumes = (snapshot: Snapshot, pod: KubeObject, node: KubeObject): boolean =>
  nodeBoundClaims(snapshot, pod).every(({ terms }) =>
    terms.some((matchExpressions) => selectorMatches({ matchExpressions }, labelsOf(node))),
  );

function describeVolumePlaces(snapshot: Snapshot, pod: KubeObject): string {
  const places = nodeBoundClaims(snapshot, pod).map(
    ({ claim, terms: [requirements = []] }) => `${claim.name} needs ${requirements.map(requirementText).join(" and ")}`,
  );
  if (places.length === 0) return formatFew(podClaims(pod).map(({ name }) => name));
  const reachable = snapshot.all("Node").filter((node) => reachesVolumes(snapshot, pod, node));
  const nodeReasons = reachable.map((node) => {
    const [name, [taint]] = [textAt(node, "metadata", "name"), untoleratedTaints(pod, node)];
    if (isCordoned(node)) return `${name} is cordoned`;
    if (taint !== undefined) return `${name} has the taint ${taintText(taint)}`;
    return selectsNode(pod, node) ? `${name} has no room for it` : `the pod does not select ${name}`;
  });
  return `${formatFew(places)}${snapshot.all("Node").length === 0 ? "" : `; ${formatFew(nodeReasons) || "no node is there"}`}`;
}

/** False if the node is too small for the pod even when empty, or can't use its volumes. */
export const couldHostPod = (snapshot: Snapshot, pod: KubeObject, node: KubeObject, resource: string): boolean =>
  reachesVolumes(snapshot, pod, node) &&
  (resource === "" ||
    podRequest(pod, resource).amount <= parseAmount(resource, textAt(node, "status", "allocatable", resource)));

function describeHolders(snapshot: Snapshot, pod: KubeObject): string {
  const claims = podClaims(pod).filter((claim) =>
    listAt(snapshot.get(claim), "spec", "accessModes").includes("ReadWriteOncePod"),
  );
  return formatFew(
    claims.map((claim) => {
      const holder = snapshot.dependents(claim).find((user) => textAt(snapshot.get(user), "spec", "nodeName") !== "");
      return holder === undefined ? claim.name : `${holder.name} has ${claim.name}`;
    }),
  );
}

/** Returns the node that a DaemonSet's pod is pinned to; "" for other pods. */
export const pinnedNodeName = (pod: KubeObject): string =>
  textAt(
    pod,
    "spec",
    "affinity",
    "nodeAffinity",
    requiredAffinityKey,
    "nodeSelectorTerms",
    0,
    "matchFields",
    0,
    "values",
    0,
  );

const parseAmount = (resource: string, text: string): number =>
  resource === "cpu" ? cpuMillicores(text || "0") : (parseQuantity(text) ?? 0);

/** Returns what the scheduler reserves for the pod. `message` is "" if it requests nothing. */
function podRequest(pod: KubeObject, resource: string): { readonly amount: number; readonly message: string } {
  const requests = containersOf(pod)
    .map((container) => ({ container, text: textAt(container.spec, "resources", "requests", resource) }))
    .filter(({ text }) => text !== "")
    .map((request) => ({ ...request, amount: parseAmount(resource, request.text) }));
  const running = requests.filter(({ container }) => !container.isInit || container.isSidecar);
  const sum = running.reduce((total, { amount }) => total + amount, 0);
  // An init container runs alone, and the scheduler reserves whichever is more.
  const [init] = requests.filter(({ amount }) => amount > sum).toSorted((a, b) => b.amount - a.amount);
  if (init !== undefined)
    return { amount: init.amount, message: `Its ${containerText(init.container)} requests ${init.text} ${resource}` };
  const texts = running.map(({ text }) => text).join(" + ");
  return { amount: sum, message: texts === "" ? "" : `Each pod requests ${texts} ${resource}` };
}

/** Returns evidence of what the pod requests, and whether any node is large enough. */
export function requestEvidence(snapshot: Snapshot, pod: KubeObject, resource: string): readonly Evidence[] {
  const { amount, message } = podRequest(pod, resource);
  if (message === "") return [];
  const max = maxAllocatable(snapshot.all("Node"), (text) => parseAmount(resource, text), resource);
  return max !== null && amount > max
    ? [{ message: `${message}, which is more than any node has.`, weight: 10 }]
    : [{ message: `${message}.`, weight: 0 }];
}
