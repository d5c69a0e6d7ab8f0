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
import { argoResource, findInHubs } from "../../kubernetes/live/hubs.ts";
import { findMeantConfigMap } from "./config-map-target.ts";
import { offerWholeKind } from "./describe-kind.ts";
import { findDeletedPod } from "./gone-pod.ts";
import { isBuiltInKind } from "./kind-names.ts";
import { ambiguous, noSuchCluster, notFound, withKubectlHint, wrongKind } from "./not-found.ts";
import { offerPods, selectingKinds } from "./pods-behind.ts";
import { chooseCluster, findScope, isClusterWord } from "./scope.ts";
import { readTarget, type TargetParts } from "./target.ts";
import type { TargetQuery } from "./target-query.ts";

export async function resolveTarget(clusters: Clusters, query: TargetQuery): Promise<Target | Refusal> {
  if (query.text === undefined && query.spec.scope !== "object" && query.namespace !== null)
    return resolveNamespace(clusters, query);
  if (query.text === undefined)
    return query.spec.isTypedOnly === true
      ? { kind: "everything" }
      : ((await incidentTarget(clusters, query)) ?? fromContext(clusters, query));
  const known = await readKindNames(clusters, query.text);
  const read = readTarget(
    query.text,
    (word) => word.includes(".") || known.has(word.toLowerCase()) || isBuiltInKind(word),
  );
  if (isRefusal(read)) return read;
  // With -n given, the first of two parts can only be a kind.
  const isKind = query.namespace !== null && read.kind === null && read.name !== null;
  const parts = isKind && read.namespace !== null ? { ...read, namespace: null, kind: read.namespace } : read;
  const candidates = candidateClusters(clusters, parts.cluster ?? query.cluster, query.context.cluster);
  if (isRefusal(candidates)) return candidates;
  if (parts.name === null || query.spec.scope === "object-or-scope") {
    const scope = await findScope(clusters, query, parts, candidates);
    if (scope !== null) return scope;
  }
  const named = await findObject(clusters, query, parts, candidates);
  const own = isRefusal(named) ? await findMeantConfigMap(clusters, query, { parts, candidates, named }) : named;
  const found = isRefusal(own) ? ((await findAppInHubs(clusters, query, { parts, candidates, own })) ?? own) : own;
  if (isRefusal(found) && found.code === "no-such-target" && isClusterWord(query))
    return chooseCluster(query, candidates);
  if (!isRefusal(found)) return found;
  const offer = await offerInstead(clusters, { ...query, text: query.text }, { found, parts, candidates });
  return offer ?? withKubectlHint(found, query.verb, query.commandWith(query.text));
}

/** kubectl's verbs of these names take more than the bot's. */
async function offerInstead(
  clusters: Clusters,
  query: TargetQuery & { readonly text: string },
  { found, parts, candidates }: { found: Refusal; parts: TargetParts; candidates: readonly ClusterInfo[] },
): Promise<Refusal | null> {
  if (query.verb === "describe" && found.code === "no-such-target") return offerWholeKind(clusters, query, candidates);
  if (query.verb !== "exec" || found.code !== "wrong-kind") return null;
  const spec = { kinds: selectingKinds, scope: "object" } as const;
  const owner = await findObject(clusters, { ...query, spec }, parts, candidates);
  return owner.kind === "object" ? offerPods(clusters, query, owner.object) : null;
}

/** A cluster that was typed, or is the channel's, also stands for the apps that its hubs deploy to it. */
async function findAppInHubs(
  clusters: Clusters,
  query: TargetQuery,
  { parts, candidates: [only, other], own }: { parts: TargetParts; candidates: readonly ClusterInfo[]; own: Refusal },
): Promise<Target | Refusal | null> {
  const isMissing = ["no-such-target", "no-such-kind", "wrong-kind", "cluster-forbids"].includes(own.code);
  const isBareName = parts.kind === null && (parts.namespace ?? query.namespace) === null;
  if (!isMissing || !isBareName || !query.spec.kinds.includes(argoResource)) return null;
  if (only === undefined || other !== undefined || parts.name === null) return null;
  const apps = await findInHubs(clusters, only.name, parts.name);
  if (isRefusal(apps)) return apps;
  return apps.length === 0 ? null : chooseOne(query, apps);
}

/** `-n shop` and no target: the namespace, of the cluster that is named, or the channel's, or the default or only one. */
async function resolveNamespace(clusters: Clusters, query: TargetQuery): Promise<Target | Refusal> {
  const byDefault = clusters.all().find((info) => info.isDefault)?.name ?? null;
  const candidates = candidateClusters(clusters, query.cluster ?? query.context.cluster, byDefault);
  if (isRefusal(candidates)) return candidates;
  const none: TargetParts = { cluster: null, namespace: null, kind: null, name: null };
  return (await findScope(clusters, query, none, candidates)) ?? { kind: "everything" };
}

/** Returns null if there is no incident, another place is named, or the verb can't work on its service. */
async function incidentTarget(clusters: Clusters, query: TargetQuery): Promise<Target | Refusal | null> {
  const { service: text } = query.context;
  if (text === undefined || query.cluster !== null || query.namespace !== null) return null;
  const found = await resolveTarget(clusters, { ...query, text });
  return isRefusal(found) && (found.code === "no-such-target" || found.code === "wrong-kind") ? null : found;
}

function fromContext(clusters: Clusters, query: TargetQuery): Target | Refusal {
  const { context, spec } = query;
  const matches = context.objects.filter((object) => matchesKind(object, spec) && isInScope(object, query));
  const [first] = matches;
  if (matches.length === 1 && first !== undefined) return { kind: "object", object: first };
  if (spec.scope === "object-or-scope") {
    const cluster = query.cluster ?? context.cluster;
    const namespace = query.cluster === null || query.cluster === context.cluster ? context.namespace : null;
    if (cluster !== null && clusters.get(cluster) === null) return noSuchCluster(cluster, clusters.all());
    if (cluster !== null && namespace !== null) return { kind: "namespace", cluster, namespace };
    if (query.cluster !== null) return { kind: "cluster", cluster: query.cluster };
    return { kind: "everything" };
  }
  if (matches.length > 1) return ambiguous(query, `This thread is about ${matches.length} objects.`, matches);
  return refuse("missing-argument", `${query.verb} needs a target.`, "Write it as NAMESPACE/NAME.");
}

/** A typed cluster or namespace also filters the thread's objects. */
function isInScope(object: ObjectRef, { cluster, namespace }: TargetQuery): boolean {
  return (cluster === null || object.cluster === cluster) && (namespace === null || object.namespace === namespace);
}

function matchesKind(object: Pick<ObjectRef, "kind">, spec: TargetSpec): boolean {
  return spec.kinds.length === 0 || [...spec.kinds, ...otherKinds(spec)].includes(resourceName(object));
}

/** Whether the verb takes the object if its kind is typed. */
export const fitsWithKind = (object: Pick<ObjectRef, "kind">, spec: TargetSpec): boolean =>
  matchesKind(object, spec) || spec.withKind?.includes(resourceName(object)) === true;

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

function candidateClusters(
  clusters: Clusters,
  named: string | null,
  fromPlace: string | null,
): readonly ClusterInfo[] | Refusal {
  const all = clusters.all();
  const name = named ?? fromPlace;
  if (name === null) return all;
  const item = all.find((info) => info.name === name);
  return item === undefined ? noSuchCluster(name, all) : [item];
}

async function findObject(
  clusters: Clusters,
  query: TargetQuery,
  parts: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<Target | Refusal> {
  const match = await inClusterOrNamespace(clusters, query, parts, candidates);
  if (match !== null) return match;
  const given = parts.namespace ?? query.namespace;
  const fromPlace = given === null && parts.cluster === null ? query.context.namespace : null;
  if (fromPlace !== null) {
    const local = await search(clusters, query, { ...parts, namespace: fromPlace }, candidates);
    if (isRefusal(local)) return local;
    if (local.exact.length > 0) return chooseOne(query, local.exact);
  }
  const found = await search(clusters, query, { ...parts, namespace: given }, candidates);
  if (isRefusal(found)) return found;
  if (found.exact.length > 0) return chooseOne(query, found.exact);
  const gone = await findDeletedPod(clusters, query, { ...parts, namespace: given ?? fromPlace }, candidates);
  return gone ?? notFound(clusters, query, { ...parts, namespace: given }, { near: found.others, candidates });
}

/** `staging/checkout` where a cluster is called staging. If a namespace of that name has one too, the person picks. */
async function inClusterOrNamespace(
  clusters: Clusters,
  query: TargetQuery,
  parts: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<Target | Refusal | null> {
  if (query.spec.mayBeginWithCluster !== true || (parts.cluster ?? query.cluster) !== null) return null;
  const named = clusters.all().filter(({ name }) => name === parts.namespace);
  const inCluster = await search(clusters, query, { ...parts, namespace: query.namespace }, named);
  if (isRefusal(inCluster)) return inCluster;
  if (inCluster.exact.length === 0) return null;
  const others = candidates.filter(({ name }) => name !== parts.namespace);
  const inNamespace = await search(clusters, query, parts, others);
  const more = isRefusal(inNamespace) ? [] : inNamespace.exact;
  return chooseOne(query, [...inCluster.exact, ...more]);
}

function chooseOne(query: TargetQuery, exact: readonly ObjectRef[]): Target | Refusal {
  const [first] = exact;
  if (exact.length === 1 && first !== undefined) return { kind: "object", object: first };
  return ambiguous(query, `${exact.length} objects are named “${query.text}”.`, exact);
}

interface Matches {
  readonly exact: readonly ObjectRef[];
  /** Prefix matches. They are only suggested, never chosen. */
  readonly others: readonly ObjectRef[];
}

async function search(
  clusters: Clusters,
  query: TargetQuery,
  parts: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<Matches | Refusal> {
  const found: ObjectRef[] = [];
  for (const info of candidates) {
    const cluster = clusters.get(info.name);
    if (cluster === null) continue;
    const hits = await findInCluster(cluster, query, parts);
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

async function findInCluster(
  cluster: Cluster,
  query: TargetQuery,
  parts: TargetParts,
): Promise<readonly ObjectRef[] | Refusal> {
  let kinds = query.spec.kinds;
  if (parts.kind !== null) {
    const kind = await cluster.kindOf(parts.kind);
    if (isRefusal(kind)) return withKindChoices(kind, (word) => query.commandWith(fullTarget(cluster, parts, word)));
    const resource = resourceName({ kind });
    if (!fitsWithKind({ kind }, query.spec)) return wrongKind(query, resource);
    const isPlain = !parts.kind.includes(".") && kinds.length === 0;
    kinds = [resource, ...(isPlain ? await findNamesakes(cluster, kind) : [])];
  }
  const { namespace, name } = parts;
  const typed = { ...(namespace === null ? {} : { namespace }), ...(name === null ? {} : { name }) };
  const words = { ...typed, stopsAtExact: true } as const;
  const found = await cluster.find(words, kinds);
  const otherwise = otherKinds(query.spec);
  if (isRefusal(found) || otherwise.length === 0 || parts.kind !== null) return found;
  const exact = found.filter((item) => item.name === name);
  if (exact.length > 0) {
    const isOpen = namespace === null && query.spec.scope === "object" && otherwise.includes(rolloutResource);
    return isOpen ? [...found, ...(await rolloutsElsewhere(cluster, exact))] : found;
  }
  const others = await cluster.find(words, otherwise);
  return isRefusal(others) ? found : [...others.filter((item) => item.name === name), ...found];
}

/** A Rollout of the same name in another namespace is another service. Beside a Deployment it is usually the same one. */
async function rolloutsElsewhere(cluster: Cluster, exact: readonly ObjectRef[]): Promise<readonly ObjectRef[]> {
  const name = exact[0]?.name ?? "";
  return (await findRollouts(cluster, { name })).filter(
    (item) => item.name === name && exact.every(({ namespace }) => namespace !== item.namespace),
  );
}

function fullTarget(cluster: Cluster, { namespace, name }: TargetParts, kind: string): string {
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
  const others = kinds.filter((item) => item.namesakes && item.singular === kind.singular && item.group !== kind.group);
  return [...new Set(others.map((item) => resourceName({ kind: item })))];
}
