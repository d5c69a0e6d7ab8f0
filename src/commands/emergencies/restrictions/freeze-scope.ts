// Parses and validates the scope of a freeze: its environments, clusters, namespaces, kinds and verbs.

import type { Clusters } from "../../../core/ports/clusters.ts";
import type { Catalogue } from "../../../core/ports/requests.ts";
import type { FreezeScope } from "../../../core/records/freezes.ts";
import { isRefusal, type Refusal, refuse, refuseValue, withCorrection, withWrongValue } from "../../../core/refusal.ts";
import { nearest } from "../../../core/text/nearest.ts";

export interface FreezeScopeArgs {
  readonly places: readonly string[];
  readonly kinds: readonly string[];
  readonly verbs: readonly string[];
  /** Environments that are valid without a cluster. */
  readonly otherEnvironments?: readonly string[];
  /** No hint offers “everything”. */
  readonly needsPlace?: true;
}

interface Place {
  readonly environment: string | null;
  readonly cluster: string | null;
  readonly namespace: string | null;
}

/** Normalises kinds to the clusters' names, so that a freeze of `deploy` covers `deployment.apps`. */
export async function readScope(
  clusters: Clusters,
  catalogue: Catalogue,
  args: FreezeScopeArgs,
): Promise<FreezeScope | Refusal> {
  const places: Place[] = [];
  for (const word of args.places) {
    const place = await readPlace(clusters, word, args);
    if (isRefusal(place)) return place;
    places.push(place);
  }
  const verbs = readVerbs(catalogue, args.verbs);
  if (isRefusal(verbs)) return verbs;
  const kinds = await readKinds(clusters, args.kinds);
  if (isRefusal(kinds)) return kinds;
  const where = joinPlaces(places);
  return isRefusal(where) ? where : { ...where, kinds, verbs };
}

export const everythingWords = ["everything", "all", "*"];

/** Parses an environment or a cluster with an optional namespace: `production`, `production/payments`, `production:payments`. */
async function readPlace(clusters: Clusters, word: string, args: FreezeScopeArgs): Promise<Place | Refusal> {
  const others = args.otherEnvironments ?? [];
  const [environmentOrCluster = "", namespace = "", ...more] = word
    .split(/[/:]/)
    .filter((part, index) => part !== "" || index === 0);
  if (more.length > 0)
    return withCorrection(
      { guesses: [`${environmentOrCluster}/${namespace}`] },
      refuseValue(
        word,
        `A freeze takes an environment, a cluster, a namespace or a workload, not “${word}”.`,
        `Did you mean ${environmentOrCluster}/${namespace}?`,
      ),
    );
  const all = clusters.all();
  const scope = { namespace: namespace === "" ? null : namespace };
  if (everythingWords.includes(environmentOrCluster.toLowerCase()))
    return { environment: null, cluster: null, ...scope };
  const isEnvironment = all.some((info) => info.environment === environmentOrCluster);
  const isCluster = all.some((info) => info.name === environmentOrCluster);
  if (!isEnvironment && !isCluster && others.includes(environmentOrCluster)) {
    if (namespace === "") return { environment: environmentOrCluster, cluster: null, namespace: null };
    const message = `Nothing was frozen: ${environmentOrCluster} has only databases, and so no namespaces.`;
    return refuse("no-such-namespace", message, `Did you mean ${environmentOrCluster}?`);
  }
  if (!isEnvironment && !isCluster) return await refuseUnknownPlace(clusters, environmentOrCluster, args);
  const found = isEnvironment
    ? { environment: environmentOrCluster, cluster: null, ...scope }
    : { environment: null, cluster: environmentOrCluster, ...scope };
  return (await checkNamespaceExists(clusters, found)) ?? found;
}

async function refuseUnknownPlace(
  clusters: Clusters,
  environmentOrCluster: string,
  { otherEnvironments: others = [], needsPlace }: FreezeScopeArgs,
): Promise<Refusal> {
  const names = [...new Set([...clusters.all().flatMap((info) => [info.environment, info.name as string]), ...others])];
  const message = `Nothing was frozen: no environment or cluster is named “${environmentOrCluster}”.`;
  const environments = await environmentsWithNamespace(clusters, environmentOrCluster);
  const suggestions =
    environments.length > 0
      ? environments.map((environment) => `${environment}/${environmentOrCluster}`)
      : nearest(environmentOrCluster, names);
  const choose = `Choose ${names.join(", ")}${needsPlace ? "" : " or everything"}.`;
  const hint = suggestions.length > 0 ? `Did you mean ${suggestions.join(" or ")}?` : choose;
  return withCorrection(
    { value: environmentOrCluster, guesses: suggestions },
    refuse("no-such-cluster", message, hint),
  );
}

/** Returns the environments whose clusters have a namespace of that name. */
export async function environmentsWithNamespace(clusters: Clusters, namespace: string): Promise<readonly string[]> {
  const found = new Set<string>();
  for (const { name, environment } of clusters.all()) {
    const namespaces = await clusters.get(name)?.namespaces();
    if (namespaces !== undefined && !isRefusal(namespaces) && namespaces.includes(namespace)) found.add(environment);
  }
  return [...found];
}

/**
 * Refuses a mistyped namespace, which would freeze nothing. If a cluster does not answer, the name is accepted: the
 * outage may be the reason for the freeze.
 */
async function checkNamespaceExists(clusters: Clusters, place: Place): Promise<Refusal | null> {
  const { namespace } = place;
  if (namespace === null || namespace.includes("*")) return null;
  const matching = clusters
    .all()
    .filter((info) => info.environment === place.environment || info.name === place.cluster);
  const names: string[] = [];
  for (const info of matching) {
    const namespaces = await clusters.get(info.name)?.namespaces();
    if (namespaces === undefined || isRefusal(namespaces)) return null;
    names.push(...namespaces);
  }
  if (names.includes(namespace)) return null;
  const suggestions = nearest(namespace, [...new Set(names)]);
  return withCorrection(
    { value: namespace, guesses: suggestions },
    refuse(
      "no-such-namespace",
      `Nothing was frozen: ${place.environment ?? place.cluster} has no namespace “${namespace}”.`,
      suggestions.length > 0 ? `Did you mean ${suggestions.join(" or ")}?` : "List them: `/ops get namespaces`",
    ),
  );
}

/**
 * A freeze applies all its namespaces to all its environments or clusters. Refuses if that would freeze more than was
 * typed.
 */
function joinPlaces(places: readonly Place[]): Pick<FreezeScope, "environments" | "clusters" | "namespaces"> | Refusal {
  const unique = (words: readonly (string | null)[]) => [...new Set(words.filter((word) => word !== null))];
  const environments = unique(places.map((place) => place.environment));
  const clusters = unique(places.map((place) => place.cluster));
  const namespaces = unique(places.map((place) => place.namespace));
  const wide = new Set(places.map((place) => JSON.stringify([place.environment, place.cluster])));
  const distinct = new Set(places.map((place) => JSON.stringify(place)));
  const isFullProduct = distinct.size === wide.size * Math.max(namespaces.length, 1);
  const hasOnePlaceType = wide.size === Math.max(environments.length, 1) || wide.size === Math.max(clusters.length, 1);
  const mixesPlaceTypes = environments.length > 0 && clusters.length > 0;
  if (
    isFullProduct &&
    hasOnePlaceType &&
    !mixesPlaceTypes &&
    (namespaces.length === 0 || places.every((place) => place.namespace !== null))
  )
    return { environments, clusters, namespaces };
  return refuse(
    "bad-argument",
    "One freeze for all these places would block more than you typed.",
    "Set one freeze for each place.",
  );
}

function readVerbs(catalogue: Catalogue, names: readonly string[]): readonly string[] | Refusal {
  const changeVerbs = catalogue.verbs.filter((verb) => verb.kind === "change").map((verb) => verb.name);
  const verbs: string[] = [];
  for (const word of names) {
    const verb = changeVerbs.find(
      (name) => name === word.toLowerCase() || name.replaceAll(" ", "-") === word.toLowerCase(),
    );
    if (verb === undefined) {
      const suggestions = nearest(word, changeVerbs);
      const hint =
        suggestions.length > 0 ? `Did you mean ${suggestions.join(" or ")}?` : `Choose from ${changeVerbs.join(", ")}.`;
      return withCorrection(
        { value: word, guesses: suggestions, placeholder: "COMMAND" },
        refuse("no-such-verb", `Nothing was frozen: “${word}” is not a command that changes something.`, hint),
      );
    }
    verbs.push(verb);
  }
  return [...new Set(verbs)].sort();
}

async function readKinds(clusters: Clusters, names: readonly string[]): Promise<readonly string[] | Refusal> {
  const kinds: string[] = [];
  for (const word of names) {
    const kind = await resolveKind(clusters, word);
    if (isRefusal(kind)) return kind;
    kinds.push(kind);
  }
  return [...new Set(kinds)].sort();
}

async function resolveKind(clusters: Clusters, word: string): Promise<string | Refusal> {
  let refusal = withWrongValue(
    word,
    refuse("no-such-kind", `No cluster has a kind “${word}”.`, "Write it as for kubectl, for example deployment."),
  );
  for (const { name } of clusters.all()) {
    const kind = await clusters.get(name)?.kindOf(word);
    if (kind === undefined) continue;
    if (!isRefusal(kind)) return kind.group === "" ? kind.singular : `${kind.singular}.${kind.group}`;
    refusal = kind;
  }
  return refusal;
}
