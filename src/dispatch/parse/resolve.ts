// Resolves a typed target to an object or scope, using its full name, the thread, the channel or a unique match.

import type { Kind, ObjectRef } from "../../core/kube/kube.ts";
import { resourceName } from "../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../core/policy/built-in-groups.ts";
import type { Cluster, ClusterInfo, Clusters } from "../../core/ports/clusters.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import type { Target, TargetSpec } from "../../core/verbs/params.ts";
import { rolloutResource, takesRollouts } from "../../kubernetes/argo-rollout.ts";
import { withKindChoices } from "../../kubernetes/kind-choices.ts";
import { findRollouts } from "../../kubernetes/live/find-rollouts.ts";
import { gonePod } from "./gone-pod.ts";
import { withHabit } from "./habits.ts";
import { isBuiltInKind } from "./kind-names.ts";
import { ambiguous, noSuchCluster, notFound, wrongKind } from "./not-found.ts";
import { findScope, saysCluster, theCluster } from "./scope.ts";
import { readTarget, type TargetParts } from "./target.ts";
import type { TargetQuery } from "./target-query.ts";

export async function resolveTarget(clusters: Clusters, wanted: TargetQuery): Promise<Target | Refusal> {
  if (wanted.text === undefined && wanted.spec.scope !== "object" && wanted.namespace !== null)
    return namespaceAlone(clusters, wanted);
  if (wanted.text === undefined)
    return wanted.spec.isTypedOnly === true
      ? { kind: "everything" }
      : ((await incidentTarget(clusters, wanted)) ?? fromContext(clusters, wanted));
  const known = await readKindNames(clusters, wanted.text);
  const read = readTarget(
    wanted.text,
    (word) => word.includes(".") || known.has(word.toLowerCase()) || isBuiltInKind(word),
  );
  if (isRefusal(read)) return read;
  // With -n given, the first of two parts can only be a kind.
  const isKind = wanted.namespace !== null && read.kind === null && read.name !== null;
  const parts = isKind && read.namespace !== null ? { ...read, namespace: null, kind: read.namespace } : read;
  const candidates = clustersFor(clusters, parts.cluster ?? wanted.cluster, wanted.context.cluster);
  if (isRefusal(candidates)) return candidates;
  if (parts.name === null || wanted.spec.scope === "object-or-scope") {
    const scope = await findScope(clusters, wanted, parts, candidates);
    if (scope !== null) return scope;
  }
  const found = await findObject(clusters, wanted, parts, candidates);
  if (isRefusal(found) && found.code === "no-such-target" && saysCluster(wanted)) return theCluster(wanted, candidates);
  return isRefusal(found) ? withHabit(found, wanted.verb, wanted.commandWith(wanted.text)) : found;
}

/** `-n shop` and no target: the namespace, of the cluster that is named, or the channel's, or the default or only one. */
async function namespaceAlone(clusters: Clusters, wanted: TargetQuery): Promise<Target | Refusal> {
  const byDefault = clusters.all().find((info) => info.isDefault)?.name ?? null;
  const candidates = clustersFor(clusters, wanted.cluster ?? wanted.context.cluster, byDefault);
  if (isRefusal(candidates)) return candidates;
  const none: TargetParts = { cluster: null, namespace: null, kind: null, name: null };
  return (await findScope(clusters, wanted, none, candidates)) ?? { kind: "everything" };
}

/** Returns null if there is no incident, another place is named, or the verb can't work on its service. */
async function incidentTarget(clusters: Clusters, wanted: TargetQuery): Promise<Target | Refusal | null> {
  const { service: text } = wanted.context;
  if (text === undefined || wanted.cluster !== null || wanted.namespace !== null) return null;
  const found = await resolveTarget(clusters, { ...wanted, text });
  return isRefusal(found) && (found.code === "no-such-target" || found.code === "wrong-kind") ? null : found;
}

function fromContext(clusters: Clusters, wanted: TargetQuery): Target | Refusal {
  const { context, spec } = wanted;
  const about = context.objects.filter((object) => fits(object, spec) && isWhere(object, wanted));
  const [first] = about;
  if (about.length === 1 && first !== undefined) return { kind: "object", object: first };
  if (spec.scope === "object-or-scope") {
    const cluster = wanted.cluster ?? context.cluster;
    const namespace = wanted.cluster === null || wanted.cluster === context.cluster ? context.namespace : null;
    if (cluster !== null && clusters.get(cluster) === null) return noSuchCluster(cluster, clusters.all());
    if (cluster !== null && namespace !== null) return { kind: "namespace", cluster, namespace };
    if (wanted.cluster !== null) return { kind: "cluster", cluster: wanted.cluster };
    return { kind: "everything" };
  }
  if (about.length > 1) return ambiguous(wanted, `This thread is about ${about.length} objects.`, about);
  return refuse("missing-argument", `${wanted.verb} needs a target.`, "Write it as NAMESPACE/NAME.");
}

/** A typed cluster or namespace also filters the thread's objects. */
function isWhere(object: ObjectRef, { cluster, namespace }: TargetQuery): boolean {
  return (cluster === null || object.cluster === cluster) && (namespace === null || object.namespace === namespace);
}

function fits(object: Pick<ObjectRef, "kind">, spec: TargetSpec): boolean {
  return spec.kinds.length === 0 || [...spec.kinds, ...otherKinds(spec)].includes(resourceName(object));
}

/** Whether the verb takes the object if its kind is typed. */
export const fitsWithKind = (object: Pick<ObjectRef, "kind">, spec: TargetSpec): boolean =>
  fits(object, spec) || spec.withKind?.includes(resourceName(object)) === true;

function otherKinds(spec: TargetSpec): readonly string[] {
  const all = new Set([...(spec.otherwise ?? []), ...(takesRollouts(spec) ? [rolloutResource] : [])]);
  return [...all].filter((resource) => !spec.kinds.includes(resource));
}

/** Returns the clusters' own kind names, if the text's first word is neither a built-in kind nor a namespace. */
async function readKindNames(clusters: Clusters, text: string): Promise<ReadonlySet<string>> {
  const [first = "", ...others] = text.slice(text.indexOf(":") + 1).split("/");
  const words = new Set<string>();
  if (others.length !== 1 || isBuiltInKind(first)) return words;
  for (const { name } of clusters.all()) {
    const cluster = clusters.get(name);
    const kinds = await cluster?.kinds();
    if (kinds === undefined || isRefusal(kinds)) continue;
    for (const kind of kinds)
      for (const word of [kind.resource, kind.singular, `${kind.resource}.${kind.group}`, ...kind.shortNames])
        words.add(word.toLowerCase());
    if (!words.has(first.toLowerCase())) continue;
    const namespaces = await cluster?.namespaces();
    if (Array.isArray(namespaces) && namespaces.includes(first)) words.delete(first.toLowerCase());
  }
  return words;
}

function clustersFor(
  clusters: Clusters,
  named: string | null,
  fromPlace: string | null,
): readonly ClusterInfo[] | Refusal {
  const all = clusters.all();
  const name = named ?? fromPlace;
  if (name === null) return all;
  const one = all.find((info) => info.name === name);
  return one === undefined ? noSuchCluster(name, all) : [one];
}

async function findObject(
  clusters: Clusters,
  wanted: TargetQuery,
  parts: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<Target | Refusal> {
  const either = await inClusterOrNamespace(clusters, wanted, parts, candidates);
  if (either !== null) return either;
  const given = parts.namespace ?? wanted.namespace;
  const fromPlace = given === null && parts.cluster === null ? wanted.context.namespace : null;
  if (fromPlace !== null) {
    const there = await search(clusters, wanted, { ...parts, namespace: fromPlace }, candidates);
    if (isRefusal(there)) return there;
    if (there.exact.length > 0) return chooseOne(wanted, there.exact);
  }
  const found = await search(clusters, wanted, { ...parts, namespace: given }, candidates);
  if (isRefusal(found)) return found;
  if (found.exact.length > 0) return chooseOne(wanted, found.exact);
  const gone = await gonePod(clusters, wanted, { ...parts, namespace: given ?? fromPlace }, candidates);
  return gone ?? notFound(clusters, wanted, { ...parts, namespace: given }, { near: found.others, candidates });
}

/** `staging/checkout` where a cluster is called staging. If a namespace of that name has one too, the person picks. */
async function inClusterOrNamespace(
  clusters: Clusters,
  wanted: TargetQuery,
  parts: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<Target | Refusal | null> {
  if (wanted.spec.mayBeginWithCluster !== true || (parts.cluster ?? wanted.cluster) !== null) return null;
  const named = clusters.all().filter(({ name }) => name === parts.namespace);
  const inCluster = await search(clusters, wanted, { ...parts, namespace: wanted.namespace }, named);
  if (isRefusal(inCluster)) return inCluster;
  if (inCluster.exact.length === 0) return null;
  const others = candidates.filter(({ name }) => name !== parts.namespace);
  const inNamespace = await search(clusters, wanted, parts, others);
  const more = isRefusal(inNamespace) ? [] : inNamespace.exact;
  return chooseOne(wanted, [...inCluster.exact, ...more]);
}

function chooseOne(wanted: TargetQuery, exact: readonly ObjectRef[]): Target | Refusal {
  const [first] = exact;
  if (exact.length === 1 && first !== undefined) return { kind: "object", object: first };
  return ambiguous(wanted, `${exact.length} objects are named “${wanted.text}”.`, exact);
}

interface Found {
  readonly exact: readonly ObjectRef[];
  /** Names that only begin so: for "did you mean", never taken. */
  readonly others: readonly ObjectRef[];
}

async function search(
  clusters: Clusters,
  wanted: TargetQuery,
  parts: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<Found | Refusal> {
  const found: ObjectRef[] = [];
  for (const info of candidates) {
    const cluster = clusters.get(info.name);
    if (cluster === null) continue;
    const hits = await findIn(cluster, wanted, parts);
    // Where a cluster does not answer, "the only match" may be wrong.
    if (isRefusal(hits)) {
      if (hits.code === "no-such-kind" && candidates.length > 1) continue;
      return hits;
    }
    found.push(...hits);
  }
  return {
    exact: found.filter((object) => object.name === parts.name),
    others: found.filter((object) => object.name !== parts.name),
  };
}

async function findIn(
  cluster: Cluster,
  wanted: TargetQuery,
  parts: TargetParts,
): Promise<readonly ObjectRef[] | Refusal> {
  let kinds = wanted.spec.kinds;
  if (parts.kind !== null) {
    const kind = await cluster.kindOf(parts.kind);
    if (isRefusal(kind)) return withKindChoices(kind, (word) => wanted.commandWith(inFull(cluster, parts, word)));
    const resource = resourceName({ kind });
    if (!fitsWithKind({ kind }, wanted.spec)) return wrongKind(wanted, resource);
    const isPlain = !parts.kind.includes(".") && kinds.length === 0;
    kinds = [resource, ...(isPlain ? await findNamesakes(cluster, kind) : [])];
  }
  const { namespace, name } = parts;
  const words = { ...(namespace === null ? {} : { namespace }), ...(name === null ? {} : { name }) };
  const found = await cluster.find(words, kinds);
  const otherwise = otherKinds(wanted.spec);
  if (isRefusal(found) || otherwise.length === 0 || parts.kind !== null) return found;
  const exact = found.filter((one) => one.name === name);
  if (exact.length > 0) {
    const isOpen = namespace === null && wanted.spec.scope === "object" && otherwise.includes(rolloutResource);
    return isOpen ? [...found, ...(await rolloutsElsewhere(cluster, exact))] : found;
  }
  const others = await cluster.find(words, otherwise);
  return isRefusal(others) ? found : [...others.filter((one) => one.name === name), ...found];
}

/** A Rollout of the same name in another namespace is another service. Beside a Deployment it is usually the same one. */
async function rolloutsElsewhere(cluster: Cluster, exact: readonly ObjectRef[]): Promise<readonly ObjectRef[]> {
  const name = exact[0]?.name ?? "";
  return (await findRollouts(cluster, { name })).filter(
    (one) => one.name === name && exact.every(({ namespace }) => namespace !== one.namespace),
  );
}

function inFull(cluster: Cluster, { namespace, name }: TargetParts, kind: string): string {
  return `${cluster.info.name}:${namespace === null ? "" : `${namespace}/`}${kind}/${name ?? ""}`;
}

/**
 * The kinds of other groups that the same word could mean: `service` is Kubernetes' own, and Knative has Services too, often of the
 * same name. Where both are there, the person picks one.
 */
async function findNamesakes(cluster: Cluster, kind: Kind): Promise<readonly string[]> {
  if (kind.namesakes !== true || !isBuiltInGroup(kind.group)) return [];
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return [];
  const others = kinds.filter((one) => one.namesakes && one.singular === kind.singular && one.group !== kind.group);
  return [...new Set(others.map((one) => resourceName({ kind: one })))];
}
