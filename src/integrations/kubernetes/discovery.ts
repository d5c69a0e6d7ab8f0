// Discovers and caches the kinds that a cluster serves, and resolves a typed name to a kind.

import { isJsonObject, type Json, listAt, textAt } from "../../core/json/json.ts";
import { apiVersionOf, type Kind } from "../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../core/policy/built-in-groups.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { isRefusal, type Refusal, refuse, withCorrection } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { Api } from "./api.ts";
import { matchingKinds, withNamesakes } from "./match-kinds.ts";

/** Asks for aggregated discovery (KEP-3352) in one answer. Servers before 1.27 answer with the group list instead. */
const aggregatedAccept = [
  "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
  "application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList",
  "application/json",
].join(",");

/** Categories stay out of `Kind`, which is stored in plans. */
type Discovered = Kind & { readonly categories: readonly string[] };

export class Discovery {
  readonly #api: Api;
  readonly #clock: Clock;
  #cached: { readonly kinds: readonly Kind[]; readonly at: number } | null = null;
  #categories: ReadonlyMap<Kind, readonly string[]> = new Map();
  #inFlight: Promise<readonly Kind[] | Refusal> | null = null;

  constructor(api: Api, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  /** All kinds, each group's preferred version first. Concurrent callers share one request. */
  async kinds(maxAgeMs = this.#api.timing.discoveryMs): Promise<readonly Kind[] | Refusal> {
    const ageMs = this.#cached === null ? -1 : this.#clock.now() - this.#cached.at;
    // The age is negative after the clock was put back. The cache counts as expired then.
    if (this.#cached !== null && ageMs >= 0 && ageMs < maxAgeMs) return this.#cached.kinds;
    this.#inFlight ??= this.#fetchKinds().finally(() => {
      this.#inFlight = null;
    });
    return await this.#inFlight;
  }

  async kindOf(word: string): Promise<Kind | Refusal> {
    const kinds = await this.#selectKinds((all) => matchingKinds(all, word));
    if (isRefusal(kinds)) return kinds;
    const [first, ...others] = kinds.found;
    if (first !== undefined)
      return others.length === 0 || isBuiltInGroup(first.group) ? first : ambiguousKindRefusal(word, kinds.found);
    const names = [...new Set(kinds.all.flatMap((kind) => [kind.resource, kind.singular, ...kind.shortNames]))];
    const near = nearest(word.toLowerCase(), names);
    const hint = near.length === 0 ? "Use a kind from kubectl api-resources." : `Did you mean ${near.join(", ")}?`;
    return withCorrection(
      { value: word, guesses: near, placeholder: "KIND" },
      refuse("no-such-kind", `Cluster ${this.#api.cluster} has no kind “${word}”.`, hint),
    );
  }

  async kindsInCategory(word: string): Promise<readonly Kind[]> {
    await this.kinds();
    const members = [...this.#categories].flatMap(([kind, categories]) => (categories.includes(word) ? kind : []));
    const versions = Map.groupBy(members, ({ resource, group }) => `${resource}.${group}`);
    return [...versions.values()].flatMap(([preferred]) => preferred ?? []);
  }

  async kindOfManifest(apiVersion: string, kind: string): Promise<Kind | Refusal> {
    const matches = (candidate: Kind): boolean => apiVersionOf(candidate) === apiVersion && candidate.kind === kind;
    const kinds = await this.#selectKinds((all) => all.filter(matches));
    if (isRefusal(kinds)) return kinds;
    const [found] = kinds.found;
    if (found !== undefined) return found;
    const others = kinds.all.filter((other) => other.kind.toLowerCase() === kind.toLowerCase());
    const hint =
      others.length === 0
        ? "If it is a custom resource, install its CustomResourceDefinition first."
        : `It serves ${others.map((other) => `${other.kind} of ${apiVersionOf(other)}`).join(", ")}.`;
    return refuse("no-such-kind", `Cluster ${this.#api.cluster} does not serve ${kind} of ${apiVersion}.`, hint);
  }

  /** Refreshes the cache if nothing matches: a CustomResourceDefinition may just have been created. */
  async #selectKinds(
    select: (kinds: readonly Kind[]) => readonly Kind[],
  ): Promise<{ readonly found: readonly Kind[]; readonly all: readonly Kind[] } | Refusal> {
    const cached = await this.kinds();
    if (isRefusal(cached)) return cached;
    const found = select(cached);
    if (found.length > 0) return { found, all: cached };
    // Refresh at most once in two seconds, whatever people type.
    const fresh = await this.kinds(2_000);
    return isRefusal(fresh) ? fresh : { found: select(fresh), all: fresh };
  }

  async #fetchKinds(): Promise<readonly Kind[] | Refusal> {
    const core = await this.#fetchApiRoot("/api");
    if (isRefusal(core)) return core;
    const groups = await this.#fetchApiRoot("/apis");
    if (isRefusal(groups)) return groups;
    const discovered = [...core, ...groups];
    const kinds = withNamesakes(discovered.map(({ categories: _, ...kind }) => kind));
    this.#categories = new Map(kinds.map((kind, at) => [kind, discovered[at]?.categories ?? []]));
    this.#cached = { kinds, at: this.#clock.now() };
    return kinds;
  }

  async #fetchApiRoot(path: "/api" | "/apis"): Promise<readonly Discovered[] | Refusal> {
    const body = await this.#api.get(path, {}, aggregatedAccept);
    if (isRefusal(body)) return body;
    if (textAt(body, "kind") === "APIGroupDiscoveryList") return listAt(body, "items").flatMap(aggregatedKinds);
    const versions =
      path === "/api" ? listAt(body, "versions").map(String) : listAt(body, "groups").flatMap(preferredFirst);
    const kinds: Discovered[] = [];
    for (const version of versions) {
      // A group whose extension server is down must not hide all others.
      const list = await this.#api.get(path === "/api" ? `/api/${version}` : `/apis/${version}`);
      if (!isRefusal(list)) kinds.push(...listedKinds(list, version));
    }
    return kinds;
  }
}

function ambiguousKindRefusal(word: string, kinds: readonly Kind[]): Refusal {
  const names = kinds.map((kind) => `${kind.resource}.${kind.group}`);
  return refuse(
    "ambiguous-target",
    `“${word}” means several kinds: ${names.join(" and ")}.`,
    `Use its full name, for example ${names[0]}.`,
    names.map((name) => ({ label: name, command: name })),
  );
}

function preferredFirst(group: Json): readonly string[] {
  const preferred = textAt(group, "preferredVersion", "groupVersion");
  const others = listAt(group, "versions").map((version) => textAt(version, "groupVersion"));
  return [preferred, ...others.filter((version) => version !== preferred)].filter((version) => version !== "");
}

function aggregatedKinds(group: Json): readonly Discovered[] {
  return listAt(group, "versions").flatMap((version) =>
    listAt(version, "resources").map((resource) => ({
      group: textAt(group, "metadata", "name"),
      version: textAt(version, "version"),
      kind: textAt(resource, "responseKind", "kind"),
      resource: textAt(resource, "resource"),
      // Kubernetes 1.26 leaves it out; rules about kinds would match nothing without it.
      singular: textAt(resource, "singularResource") || textAt(resource, "responseKind", "kind").toLowerCase(),
      shortNames: sortNames(listAt(resource, "shortNames")),
      categories: sortNames(listAt(resource, "categories")),
      namespaced: textAt(resource, "scope") === "Namespaced",
      verbs: sortNames(listAt(resource, "verbs")),
      subresources: sortNames(listAt(resource, "subresources").map((sub) => textAt(sub, "subresource"))),
    })),
  );
}

function listedKinds(list: Json, groupVersion: string): readonly Discovered[] {
  const [first = "", second] = groupVersion.split("/");
  const resources = listAt(list, "resources").filter(isJsonObject);
  return resources
    .filter((resource) => !textAt(resource, "name").includes("/"))
    .map((resource) => {
      const name = textAt(resource, "name");
      const subs = resources.map((entry) => textAt(entry, "name")).filter((entry) => entry.startsWith(`${name}/`));
      return {
        group: second === undefined ? "" : first,
        version: second ?? first,
        kind: textAt(resource, "kind"),
        resource: name,
        singular: textAt(resource, "singularName") || textAt(resource, "kind").toLowerCase(),
        shortNames: sortNames(listAt(resource, "shortNames")),
        categories: sortNames(listAt(resource, "categories")),
        namespaced: resource.namespaced === true,
        verbs: sortNames(listAt(resource, "verbs")),
        subresources: sortNames(subs.map((sub) => sub.slice(name.length + 1))),
      };
    });
}

/** Sorted, so that the same server always gives the same kind, whichever way it was discovered. */
const sortNames = (list: readonly Json[]): readonly string[] => list.map(String).sort();
