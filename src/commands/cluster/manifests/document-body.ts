// Turns a document of a manifest into the body that is sent for it.

import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { runningStatePaths } from "../../../kubernetes/field-rules.ts";
import { keyOf, valueAtPath, withoutPaths } from "../../../kubernetes/field-sets.ts";

export interface DocumentBody {
  readonly body: JsonObject;
  /** What was listed more than once, such as `env[MODE]`. Only the last one is in the body. */
  readonly duplicates: readonly string[];
}

/** `namespace` is null for a kind that has none. */
export function documentBody(content: JsonObject, namespace: string | null): DocumentBody {
  const { status: _status, ...rest } = content;
  const {
    managedFields: _fields,
    resourceVersion: _version,
    uid: _uid,
    creationTimestamp: _at,
    generation: _generation,
    ...metadata
  } = mapAt(content, "metadata");
  const sent = { ...rest, metadata: { ...metadata, ...(namespace === null ? {} : { namespace }) } };

  // A template writes `replicas:` without a value where it has none to set.
  const blank = runningStatePaths.filter((path) => valueAtPath(sent, path) === null);
  const duplicates = new Set<string>();
  const body = mapAt(withoutDuplicates(withoutPaths(sent, blank), "", duplicates));
  return { body, duplicates: [...duplicates] };
}

/** The lists of a pod in which `kubectl apply` accepts an item twice, and server-side apply does not. */
function listKeys(parent: string, field: string): readonly string[] {
  if (parent === "spec" && field === "imagePullSecrets") return ["name"];
  if (parent !== "containers" && parent !== "initContainers") return [];
  if (field === "env") return ["name"];
  // Ports with different names both stay, since a probe or a Service may use either name.
  return field === "ports" ? ["containerPort", "protocol", "name"] : [];
}

function withoutDuplicates(value: Json, parent: string, found: Set<string>): Json {
  if (Array.isArray(value)) return listAt(value).map((item) => withoutDuplicates(item, parent, found));
  if (!isJsonObject(value)) return value;

  const entries = Object.entries(value).map(([field, child]) => {
    const keys = listKeys(parent, field);
    if (keys.length === 0 || !Array.isArray(child)) return [field, withoutDuplicates(child, field, found)];

    const items = listAt(child);
    const isLast = (item: Json, index: number): boolean =>
      index === items.findLastIndex((other) => keys.every((key) => keyOf(item, key) === keyOf(other, key)));
    const dropped = items.filter((item, index) => !isLast(item, index));
    for (const item of dropped) found.add(`${field}[${at(item, "containerPort") ?? textAt(item, "name")}]`);
    return [field, items.filter(isLast)];
  });
  return Object.fromEntries(entries);
}
