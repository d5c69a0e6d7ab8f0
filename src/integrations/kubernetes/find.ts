// Finds the objects that match a typed target: workloads in the cache, other kinds on the server.

import type { ClusterName } from "../../core/ids.ts";
import { at, isJsonObject, listAt, textAt } from "../../core/json/json.ts";
import { collectionPath, exactName, type Kind, type ObjectRef } from "../../core/kube/kube.ts";
import { workloadKinds } from "../../core/kube/workload-kinds.ts";
import type { TargetQuery } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withDetail, withFixes } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import type { WorkloadCache } from "./cache.ts";
import type { Discovery } from "./discovery.ts";
import { listPages } from "./pages.ts";
import type { SubjectReviews } from "./reviews.ts";
import { listAccess } from "./visibility.ts";

export const maxResults = 50;
/** A prefix search in a kind that is not cached reads at most `maxPages` pages of this size. */
const pageSize = 500;
const maxPages = 10;
/** A person who may not list a kind cluster-wide needs one call per namespace. */
const maxNamespaces = 30;
const namesOnly = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";

export interface FindParts {
  readonly api: Api;
  readonly name: ClusterName;
  readonly cache: WorkloadCache;
  readonly discovery: Discovery;
  /** Null for the bot, which sees the whole cache. */
  readonly reviews: SubjectReviews | null;
  readonly namespaces: () => Promise<readonly string[] | Refusal>;
}

/** Returns at most 50 objects: exact names before prefixes, then sorted by namespace and name. */
export async function find(
  parts: FindParts,
  target: TargetQuery,
  resources: readonly string[],
): Promise<readonly ObjectRef[] | Refusal> {
  const kinds = await resolveKinds(parts, target.kind, resources);
  if (isRefusal(kinds)) return kinds;
  const name = target.name ?? "";
  const isExact = (object: ObjectRef): boolean => object.name === name;

  const named = name === "" ? [] : await findInKinds(parts, kinds, { ...target, match: "name" });
  if (isRefusal(named)) return named;
  const isEnough = target.stopsAtExact === true && named.some(isExact);
  const prefixed = isEnough ? [] : await findInKinds(parts, kinds, { ...target, match: "prefix" });
  if (isRefusal(prefixed)) return prefixed;

  const found = [...new Map([...named, ...prefixed].map((object) => [exactName(object), object])).values()];
  if (name !== "" && !found.some(isExact)) found.push(...(await findUncached(parts, kinds, target)));
  const sortKey = (object: ObjectRef): string => `${isExact(object) ? 0 : 1} ${object.namespace ?? ""}/${object.name}`;
  return found.sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : sortKey(a) > sortKey(b) ? 1 : 0)).slice(0, maxResults);
}

interface Search extends TargetQuery {
  /** The server selects by a name. For a prefix it must send the names of all objects. */
  readonly match: "name" | "prefix";
}

async function findInKinds(
  parts: FindParts,
  kinds: readonly Kind[],
  search: Search,
): Promise<readonly ObjectRef[] | Refusal> {
  const found: ObjectRef[] = [];
  const forbidden: Refusal[] = [];
  for (const matches of await Promise.all(kinds.map((kind) => findByKind(parts, kind, search)))) {
    // A person searches the kinds that they may list, and is refused only if there are none.
    if (isRefusal(matches) && matches.code === "cluster-forbids" && parts.reviews !== null) forbidden.push(matches);
    else if (isRefusal(matches)) return matches;
    else found.push(...matches);
  }
  const [first] = forbidden;
  return first !== undefined && forbidden.length === kinds.length ? first : found;
}

const resourceName = (kind: Kind): string => (kind.group === "" ? kind.resource : `${kind.resource}.${kind.group}`);

async function resolveKinds(
  parts: FindParts,
  word: string | undefined,
  resources: readonly string[],
): Promise<readonly Kind[] | Refusal> {
  if (word !== undefined) {
    const kind = await parts.discovery.kindOf(word);
    if (isRefusal(kind) || resources.length === 0 || resources.includes(resourceName(kind))) {
      return isRefusal(kind) ? kind : [kind];
    }
    const message = `This does not work on ${resourceName(kind)}.`;
    return refuse("wrong-kind", message, `It works on ${resources.join(", ")}.`);
  }
  const kinds: Kind[] = [];
  for (const resource of resources.length === 0 ? workloadKinds.cached.resources : resources) {
    const kind = await parts.discovery.kindOf(resource);
    if (isRefusal(kind)) {
      // A verb may name kinds that this cluster does not have.
      if (kind.code === "no-such-kind") continue;
      return kind;
    }
    kinds.push(kind);
  }
  return kinds;
}

function isCachedKind(cache: WorkloadCache, kind: Kind): boolean {
  return workloadKinds.cached.resources.includes(resourceName(kind)) && cache.isWarm;
}

async function findByKind(parts: FindParts, kind: Kind, words: Search): Promise<readonly ObjectRef[] | Refusal> {
  const isCached = isCachedKind(parts.cache, kind);
  if (parts.reviews === null && !isCached) return await findOnServer(parts, kind, words);
  const places = await listableNamespaces(parts, kind, words.namespace ?? null);
  if (isRefusal(places)) return places;
  if (!isCached) return await findInNamespaces(parts, kind, { words, places });
  return places
    .flatMap((place) => parts.cache.workloads(place))
    .map((row) => row.object)
    .filter((object) => object.kind.resource === kind.resource && object.name.startsWith(words.name ?? ""));
}

/**
 * Asks the server before reporting "not found", because a new object may not be in the cache yet. If the server refuses
 * or does not answer, the cache's result stands.
 */
async function findUncached(
  parts: FindParts,
  kinds: readonly Kind[],
  target: TargetQuery,
): Promise<readonly ObjectRef[]> {
  const query = { fieldSelector: `metadata.name=${target.name}` };
  const cached = kinds.filter((kind) => isCachedKind(parts.cache, kind));
  const found = await Promise.all(
    cached.map(async (kind) => {
      const places = await listableNamespaces(parts, kind, target.namespace ?? null);
      if (isRefusal(places) || places.length > maxNamespaces) return [];
      const matches: ObjectRef[] = [];
      for (const place of places)
        await forEachItem(
          parts,
          collectionPath(kind, place),
          query,
          (item) => matches.push(toObjectRef(parts.name, kind, item)) < maxResults,
        );
      return matches;
    }),
  );
  return found.flat();
}

/** The namespaces in which the caller may list the kind. A null entry means all namespaces. */
export async function listableNamespaces(
  { api, cache, reviews, namespaces }: FindParts,
  kind: Kind,
  namespace: string | null,
): Promise<readonly (string | null)[] | Refusal> {
  if (reviews === null) return [namespace];
  const mayList = (place: string | null): Promise<boolean | Refusal> =>
    reviews.allowed(listAccess(kind.resource, place, kind.group));
  const isAllowed = await mayList(kind.namespaced ? namespace : null);
  if (isRefusal(isAllowed)) return isAllowed;
  if (isAllowed) return [namespace];
  if (namespace !== null || !kind.namespaced) return listForbiddenRefusal(api.cluster, kind, namespace);
  const names = isCachedKind(cache, kind) ? cache.namespaces() : await namespaces();
  if (isRefusal(names)) return names;
  const answers = await Promise.all(names.map(async (name) => ({ name, allowed: await mayList(name) })));
  const listed: string[] = [];
  for (const { name, allowed } of answers) {
    if (isRefusal(allowed)) return allowed;
    if (allowed) listed.push(name);
  }
  return listed.length === 0 ? listForbiddenRefusal(api.cluster, kind, null) : listed;
}

function listForbiddenRefusal(cluster: string, kind: Kind, namespace: string | null): Refusal {
  const place = namespace === null ? "" : ` in namespace ${namespace}`;
  const refusal = refuse(
    "cluster-forbids",
    `You have no permission to list ${resourceName(kind)}${place} of cluster ${cluster}.`,
    "Ask the cluster's admin for this permission.",
  );
  const list = listAccess(kind.resource, kind.namespaced ? namespace : null, kind.group);
  return withDetail(
    { kind: "forbidden-access", cluster, needs: [list, { ...list, verb: "get" }] },
    withDetail({ kind: "missing-right", resource: kind.resource }, refusal),
  );
}

async function findInNamespaces(
  parts: FindParts,
  kind: Kind,
  { words, places }: { readonly words: Search; readonly places: readonly (string | null)[] },
): Promise<readonly ObjectRef[] | Refusal> {
  if (places.length > maxNamespaces)
    return withFixes(
      [{ namespace: "NAMESPACE" }],
      refuse(
        "missing-argument",
        `You may list ${resourceName(kind)} in ${places.length} namespaces of cluster ${parts.name}, but not in all at once.`,
        "Add the namespace: -n NAMESPACE",
      ),
    );
  const found: ObjectRef[] = [];
  for (const place of places) {
    const { namespace: _, ...rest } = words;
    const matches = await findOnServer(parts, kind, place === null ? rest : { ...rest, namespace: place });
    if (isRefusal(matches)) return matches;
    found.push(...matches);
  }
  return found;
}

async function findOnServer(parts: FindParts, kind: Kind, search: Search): Promise<readonly ObjectRef[] | Refusal> {
  const name = search.name ?? "";
  const path = collectionPath(kind, search.namespace ?? null);
  const query = search.match === "name" ? { fieldSelector: `metadata.name=${name}` } : {};
  const found: ObjectRef[] = [];
  const refusal = await forEachItem(parts, path, query, (item) => {
    const ref = toObjectRef(parts.name, kind, item);
    if (ref.name.startsWith(name)) found.push(ref);
    return found.length < maxResults;
  });
  return refusal ?? found;
}

/** Passes each item to `take` until it returns false. */
async function forEachItem(
  parts: FindParts,
  path: string,
  query: Readonly<Record<string, string>>,
  take: (item: unknown) => boolean,
): Promise<Refusal | null> {
  const params = { ...query, limit: String(pageSize) };
  for await (const body of listPages((from) => parts.api.get(path, { ...params, ...from }, namesOnly), maxPages)) {
    if (isRefusal(body) || body === null) return body;
    for (const item of listAt(body, "items")) if (!take(item)) return null;
  }
  return null;
}

function toObjectRef(cluster: ClusterName, kind: Kind, item: unknown): ObjectRef {
  const object = isJsonObject(item) ? item : {};
  const namespace = at(object, "metadata", "namespace");
  return {
    cluster,
    kind,
    namespace: typeof namespace === "string" && namespace !== "" ? namespace : null,
    name: textAt(object, "metadata", "name"),
    uid: textAt(object, "metadata", "uid"),
  };
}
