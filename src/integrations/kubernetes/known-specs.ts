// Remembers the values that are hidden in the specs of one cluster's pods and workloads, from the answers that pass.
// Events and log systems only name a pod, and outlive it. Most specs hide nothing, and cost no memory.
import { type Json, textAt } from "../../core/json/json.ts";

/** Each of the two maps drops its oldest entry beyond this. */
const maxObjects = 50_000;
const maxDeleted = 5_000;
/** Of the earlier revisions of one workload. */
const maxEarlierValues = 100;

type ByName = Map<string, readonly string[]>;

const keyOf = (object: Json): string =>
  `${textAt(object, "metadata", "namespace")}/${textAt(object, "metadata", "name")}`;

export class KnownSpecs {
  readonly #present: ByName = new Map();
  readonly #deleted: ByName = new Map();

  learn(object: Json, secrets: readonly string[]): void {
    if (secrets.length === 0) return;

    const key = keyOf(object);
    const earlier = this.#get(key).filter((secret) => !secrets.includes(secret));
    const all = earlier.length === 0 ? secrets : [...secrets, ...earlier.slice(0, maxEarlierValues)];
    this.#deleted.delete(key);
    putLast(this.#present, { key, secrets: all, max: maxObjects });
  }

  /** Pods that come and go must not push out those that stay. */
  markDeleted(object: Json): void {
    const key = keyOf(object);
    const secrets = this.#present.get(key);
    if (secrets === undefined) return;

    this.#present.delete(key);
    putLast(this.#deleted, { key, secrets, max: maxDeleted });
  }

  /** Includes the workloads whose name begins the object's, since the bot may never have seen the pod itself. */
  of(namespace: string, name: string): readonly string[] {
    const parts = name.split("-");
    const keys = parts.map((_, index) => `${namespace}/${parts.slice(0, index + 1).join("-")}`);
    return [...new Set(keys.flatMap((key) => this.#get(key)))];
  }

  /** null means all namespaces. */
  allIn(namespace: string | null): readonly string[] {
    const entries = [...this.#present, ...this.#deleted];
    const inScope = entries.filter(([key]) => namespace === null || key.startsWith(`${namespace}/`));
    return [...new Set(inScope.flatMap(([, secrets]) => secrets))];
  }

  #get(key: string): readonly string[] {
    return this.#present.get(key) ?? this.#deleted.get(key) ?? [];
  }
}

function putLast(map: ByName, entry: { key: string; secrets: readonly string[]; max: number }): void {
  map.delete(entry.key);
  map.set(entry.key, entry.secrets);
  if (map.size > entry.max) map.delete(map.keys().next().value ?? "");
}
