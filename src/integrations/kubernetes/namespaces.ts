// Lists a cluster's namespaces and caches them for two seconds.
// Every bare word in a command is looked up among them.
import { listAt, textAt } from "../../core/json/json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import { listPages } from "./pages.ts";
import type { SubjectReviews } from "./reviews.ts";

const maxAgeMs = 2_000;
const namesOnly = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";

export class Namespaces {
  readonly #api: Api;
  readonly #clock: Clock;
  #cached: { readonly names: readonly string[]; readonly at: number } | null = null;
  #inFlight: Promise<readonly string[] | Refusal> | null = null;

  constructor(api: Api, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  /** Sorted. Concurrent callers share one request. A refusal is not cached. */
  async names(): Promise<readonly string[] | Refusal> {
    const ageMs = this.#cached === null ? -1 : this.#clock.now() - this.#cached.at;
    // The age is negative after the clock was put back. The cache counts as expired then.
    if (this.#cached !== null && ageMs >= 0 && ageMs < maxAgeMs) return this.#cached.names;
    this.#inFlight ??= this.#fetchNames().finally(() => {
      this.#inFlight = null;
    });
    return await this.#inFlight;
  }

  async #fetchNames(): Promise<readonly string[] | Refusal> {
    const names: string[] = [];
    const at = this.#clock.now();
    const pages = listPages((from) => this.#api.get("/api/v1/namespaces", { limit: "500", ...from }, namesOnly));
    for await (const body of pages) {
      if (isRefusal(body)) return body;
      names.push(...listAt(body, "items").map((item) => textAt(item, "metadata", "name")));
    }
    this.#cached = { names: names.sort(), at };
    return this.#cached.names;
  }
}

/** Filters to the namespaces that the subject may get: all if it may list them, otherwise each that a review allows. */
export async function readableNamespaces(
  names: readonly string[],
  reviews: SubjectReviews,
): Promise<readonly string[] | Refusal> {
  const resource = { group: "", resource: "namespaces" };
  const all = await reviews.allowed({ ...resource, verb: "list", namespace: null });
  if (isRefusal(all)) return all;
  if (all) return names;
  const answers = await Promise.all(
    // Access to a Namespace object is checked within that namespace (apiserver requestinfo.go).
    names.map(async (name) => ({
      name,
      allowed: await reviews.allowed({ ...resource, verb: "get", namespace: name, name }),
    })),
  );
  const refused = answers.map(({ allowed }) => allowed).find((allowed) => isRefusal(allowed));
  return refused ?? answers.filter(({ allowed }) => allowed === true).map(({ name }) => name);
}
