// Lets the goals of one kind and namespace that are first read at the same time share one list.

import { getOrCompute } from "../../core/async/memoize.ts";
import { isJsonObject, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { collectionPath, type ObjectRef, resourceName } from "../../core/kube/kube.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Api } from "./api.ts";

interface Listed {
  readonly object: JsonObject;
  /** The list's, from which a watch misses nothing. */
  readonly resourceVersion: string;
}

/** Returns null if the object must be read by itself. That it is not in the list proves nothing. */
export type FindInList = (object: ObjectRef) => Promise<Listed | null>;

/** For fewer, a list of all that the namespace has may cost more than it saves. */
const minObjects = 10;
const minLimit = 500;

interface Group {
  readonly names: Set<string>;
  readonly listed: Promise<ReadonlyMap<string, Listed>>;
}

/** The list starts after all of its callers have asked, so none of them gets a state from before its call. */
export function shareLists(api: Api): FindInList {
  const groups = new Map<string, Group>();
  const startGroup = (path: string): Group => {
    const names = new Set<string>();
    const listed = new Promise((resolve) => setImmediate(resolve)).then(() => {
      groups.delete(path);
      return listNamed(api, path, names);
    });
    return { names, listed };
  };

  return async ({ kind, namespace, name }) => {
    // A list would fetch the values of Secrets that have nothing to do with the request.
    if (resourceName({ kind }) === "secrets") return null;

    const path = collectionPath(kind, namespace);
    const group = getOrCompute(groups, path, () => startGroup(path));
    group.names.add(name);
    return (await group.listed).get(name) ?? null;
  };
}

async function listNamed(api: Api, path: string, names: ReadonlySet<string>): Promise<ReadonlyMap<string, Listed>> {
  const found = new Map<string, Listed>();
  if (names.size < minObjects) return found;

  const list = await api.get(path, { limit: String(Math.max(minLimit, 2 * names.size)) });
  if (list === null || isRefusal(list)) return found;

  const resourceVersion = textAt(list, "metadata", "resourceVersion");
  for (const object of listAt(list, "items").filter(isJsonObject)) {
    const name = textAt(object, "metadata", "name");
    if (names.has(name)) found.set(name, { object, resourceVersion });
  }
  return found;
}
