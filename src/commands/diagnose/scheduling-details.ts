// Names what keeps a pod off the nodes: the label, the topology key, the port, the volume or the request.
import { at, type Json, listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { type KubeObject, labelsOf } from "../../core/kube/kube.ts";
import { containersOf, containerText } from "../../kubernetes/health/containers.ts";
import { cpuMillicores, quantity } from "../../kubernetes/quantity.ts";
import { selectorMatches, selectorText } from "../../kubernetes/selector.ts";
import type { Evidence } from "./finding.ts";
import { needsOf } from "./needs.ts";
import { isCordoned, maxAllocatable, selectsNode, taintText, untolerated } from "./node-rules.ts";
import type { Unscheduled } from "./unscheduled.ts";
import type { World } from "./world.ts";

const required = "requiredDuringSchedulingIgnoredDuringExecution";

/** Returns text to follow the obstacle's sentence, or "" if the facts have no detail. */
export function detailOf(world: World, pod: KubeObject, { obstacle, exclusion }: Unscheduled): string {
  switch (obstacle) {
    case "selector":
      return unmetLabels(world, pod);
    case "spread":
      return spreadOf(pod, exclusion.reason);
    case "neighbours":
      return neighboursOf(pod, exclusion.reason);
    case "port":
      return few(hostPortsOf(pod).map((port) => `port ${port}`));
    case "place":
      return placesOf(world, pod);
    case "claim":
      return few(
        claimsOf(pod)
          .filter((one) => textAt(world.get(one), "status", "phase") !== "Bound")
          .map(({ name }) => name),
      );
    case "exclusive":
      return holdersOf(world, pod);
    case "other":
      return exclusion.reason;
    case "cordon":
    case "taint":
    case "room":
    case "attachments":
      return "";
  }
}

const few = (words: readonly string[]): string => {
  const all = [...new Set(words)];
  return `${all.slice(0, 4).join(", ")}${all.length > 4 ? ", …" : ""}`;
};

/** `pool=spot`, `zone in (a,b)`. */
function requirementText(one: Json): string {
  const [key, operator, values] = [textAt(one, "key"), textAt(one, "operator"), listAt(one, "values")];
  if (operator === "In" && values.length === 1) return `${key}=${values[0]}`;
  return selectorText({ matchExpressions: [one] }) || `${key} ${operator} ${values.join(",")}`;
}

/** What a pod's spec asks of a node's labels: its node selector, and the first term of its node affinity. */
const nodeRequirementsOf = (spec: Json | undefined): readonly Json[] => [
  ...Object.entries(mapAt(spec, "nodeSelector")).map(([key, value]) => ({ key, operator: "In", values: [value] })),
  ...listAt(spec, "affinity", "nodeAffinity", required, "nodeSelectorTerms", 0, "matchExpressions"),
];

export const nodeRequirementsText = (spec: Json | undefined): string =>
  nodeRequirementsOf(spec).map(requirementText).join(" and ");

function unmetLabels(world: World, pod: KubeObject): string {
  const [nodes, asked] = [world.all("Node"), nodeRequirementsOf(pod.spec)];
  if (asked.length === 0) return "";
  const unmet = asked.find(
    (one) => !nodes.some((node) => selectorMatches({ matchExpressions: [one] }, labelsOf(node))),
  );
  // Without all nodes, the bot can't claim that none has the label.
  if (unmet === undefined || nodes.length === 0 || nodes.some((node) => selectsNode(pod, node)))
    return `it asks for ${nodeRequirementsText(pod.spec)}`;
  const values = nodes.map((node) => textAt(labelsOf(node), textAt(unmet, "key"))).filter((value) => value !== "");
  return `no node has ${requirementText(unmet)}${values.length === 0 ? "" : `, only ${few(values.toSorted())}`}`;
}

function spreadOf(pod: KubeObject, reason: string): string {
  const rules = listAt(pod, "spec", "topologySpreadConstraints").filter(
    (one) => textAt(one, "whenUnsatisfiable") !== "ScheduleAnyway",
  );
  if (rules.length === 0) return "";
  return reason.includes("missing required label")
    ? `they lack the label ${rules.map((one) => textAt(one, "topologyKey")).join(" or ")}`
    : few(rules.map((one) => `maxSkew ${numberAt(one, 1, "maxSkew")} over ${textAt(one, "topologyKey")}`));
}

function neighboursOf(pod: KubeObject, reason: string): string {
  if (reason.includes("existing pods")) return "the anti-affinity of pods that run there keeps it away";
  const isApart = reason.includes("anti-affinity");
  return few(
    listAt(pod, "spec", "affinity", isApart ? "podAntiAffinity" : "podAffinity", required).map(
      (one) =>
        `it ${isApart ? "must not" : "must"} share ${textAt(one, "topologyKey")} with a pod that has ${selectorText(at(one, "labelSelector"))}`,
    ),
  );
}

const hostPortsOf = (pod: KubeObject): readonly number[] =>
  containersOf(pod)
    .flatMap(({ spec }) => listAt(spec, "ports").map((port) => numberAt(port, 0, "hostPort")))
    .filter((port) => port > 0);

const claimsOf = (pod: KubeObject) => needsOf(pod).filter(({ kind }) => kind === "PersistentVolumeClaim");

/** The pod's claims whose volumes can be used from some nodes only, with the terms that choose those. */
const boundPlacesOf = (world: World, pod: KubeObject) =>
  claimsOf(pod).flatMap((claim) => {
    const name = textAt(world.get(claim), "spec", "volumeName");
    const volume = world.get({ kind: "PersistentVolume", namespace: "", name });
    const terms = listAt(volume, "spec", "nodeAffinity", "required", "nodeSelectorTerms");
    return terms.length === 0 ? [] : [{ claim, terms: terms.map((term) => listAt(term, "matchExpressions")) }];
  });

const reachesVolumes = (world: World, pod: KubeObject, node: KubeObject): boolean =>
  boundPlacesOf(world, pod).every(({ terms }) =>
    terms.some((matchExpressions) => selectorMatches({ matchExpressions }, labelsOf(node))),
  );

function placesOf(world: World, pod: KubeObject): string {
  const places = boundPlacesOf(world, pod).map(
    ({ claim, terms: [asked = []] }) => `${claim.name} needs ${asked.map(requirementText).join(" and ")}`,
  );
  if (places.length === 0) return few(claimsOf(pod).map(({ name }) => name));
  const there = world.all("Node").filter((node) => reachesVolumes(world, pod, node));
  const why = there.map((node) => {
    const [name, [taint]] = [textAt(node, "metadata", "name"), untolerated(pod, node)];
    if (isCordoned(node)) return `${name} is cordoned`;
    if (taint !== undefined) return `${name} has the taint ${taintText(taint)}`;
    return selectsNode(pod, node) ? `${name} has no room for it` : `the pod does not select ${name}`;
  });
  return `${few(places)}${world.all("Node").length === 0 ? "" : `; ${few(why) || "no node is there"}`}`;
}

/** False if the node is too small for the pod even when empty, or can't use its volumes. */
export const couldTake = (world: World, pod: KubeObject, node: KubeObject, resource: string): boolean =>
  reachesVolumes(world, pod, node) &&
  (resource === "" ||
    requestIn(pod, resource).amount <= amountOf(resource, textAt(node, "status", "allocatable", resource)));

function holdersOf(world: World, pod: KubeObject): string {
  const claims = claimsOf(pod).filter((one) =>
    listAt(world.get(one), "spec", "accessModes").includes("ReadWriteOncePod"),
  );
  return few(
    claims.map((claim) => {
      const holder = world.dependents(claim).find((one) => textAt(world.get(one), "spec", "nodeName") !== "");
      return holder === undefined ? claim.name : `${holder.name} has ${claim.name}`;
    }),
  );
}

/** The only node that a pod of a DaemonSet is for; "" for other pods. */
export const pinnedNodeOf = (pod: KubeObject): string =>
  textAt(pod, "spec", "affinity", "nodeAffinity", required, "nodeSelectorTerms", 0, "matchFields", 0, "values", 0);

const amountOf = (resource: string, text: string): number =>
  resource === "cpu" ? cpuMillicores(text || "0") : (quantity(text) ?? 0);

/** Returns what the scheduler reserves for the pod. `says` is "" if it requests nothing. */
function requestIn(pod: KubeObject, resource: string): { readonly amount: number; readonly says: string } {
  const asking = containersOf(pod)
    .map((one) => ({ one, text: textAt(one.spec, "resources", "requests", resource) }))
    .filter(({ text }) => text !== "")
    .map((request) => ({ ...request, amount: amountOf(resource, request.text) }));
  const running = asking.filter(({ one }) => !one.isInit || one.isSidecar);
  const sum = running.reduce((total, { amount }) => total + amount, 0);
  // An init container runs alone, and the scheduler reserves whichever is more.
  const [init] = asking.filter(({ amount }) => amount > sum).toSorted((a, b) => b.amount - a.amount);
  if (init !== undefined)
    return { amount: init.amount, says: `Its ${containerText(init.one)} requests ${init.text} ${resource}` };
  const texts = running.map(({ text }) => text).join(" + ");
  return { amount: sum, says: texts === "" ? "" : `Each pod requests ${texts} ${resource}` };
}

/** Returns evidence of what the pod requests, and whether any node is large enough. */
export function requestOf(world: World, pod: KubeObject, resource: string): readonly Evidence[] {
  const { amount, says } = requestIn(pod, resource);
  if (says === "") return [];
  const max = maxAllocatable(world.all("Node"), (text) => amountOf(resource, text), resource);
  return max !== null && amount > max
    ? [{ says: `${says}, which is more than any node has.`, weight: 10 }]
    : [{ says: `${says}.`, weight: 0 }];
}
