// Compares two renders of an app or a release, without the fields that differ from one render to the next.
import { isDeepStrictEqual } from "node:util";
import { at, isJsonObject, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Path } from "./assignments.ts";
import type { Identity } from "./fields.ts";

export function objectIdentity(object: KubeObject): Identity {
  const [group = "", version] = textAt(object, "apiVersion").split("/");
  const [namespace, name] = [textAt(object, "metadata", "namespace"), textAt(object, "metadata", "name")];
  return { group: version === undefined ? "" : group, kind: textAt(object, "kind"), namespace, name };
}

export function isNamed(object: KubeObject, id: Identity): boolean {
  const { group, kind, namespace, name } = objectIdentity(object);
  return group === id.group && kind === id.kind && name === id.name && [id.namespace, ""].includes(namespace);
}

/** The paths at which two values differ. Lists of different lengths differ as a whole. */
export function differences(a: Json | undefined, b: Json | undefined, path: Path = []): readonly Path[] {
  if (isDeepStrictEqual(a, b)) return [];
  const isSameShape = Array.isArray(a) && Array.isArray(b) && a.length === b.length;
  const keys = isJsonObject(a) && isJsonObject(b) ? [...new Set([...Object.keys(a), ...Object.keys(b)])] : null;
  const steps: Path | null = isSameShape ? [...listAt(a).keys()] : keys;
  return steps?.flatMap((step) => differences(at(a, step), at(b, step), [...path, step])) ?? [path];
}

function without(value: Json, paths: readonly Path[]): Json {
  if (paths.length === 0) return value;
  const kept = (step: string | number, item: Json): readonly Json[] => {
    const inside = paths.filter((path) => path[0] === step).map((path) => path.slice(1));
    return inside.some((path) => path.length === 0) ? [] : [without(item, inside)];
  };
  if (Array.isArray(value)) return listAt(value).flatMap((item, index) => kept(index, item));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).flatMap(([key, item]) => kept(key, item).map((v) => [key, v])));
}

/** Each object by its identity. Objects that `other` lacks may have random names, so they go by their kind and order. */
function indexByIdentity(
  objects: readonly KubeObject[],
  other: readonly KubeObject[],
): ReadonlyMap<string, KubeObject> {
  const keyOf = (object: KubeObject) => Object.values(objectIdentity(object)).join("/");
  const otherKeys = new Set(other.map(keyOf));
  const groups = Map.groupBy(objects, (object) =>
    otherKeys.has(keyOf(object)) ? keyOf(object) : `?${textAt(object, "kind")}`,
  );
  return new Map(
    [...groups].flatMap(([key, group]) => group.map((object, index) => [`${key}#${index}`, object] as const)),
  );
}

export interface Comparison {
  /** The objects that the edit changes, without the fields that differ from one render to the next. */
  readonly changed: readonly { readonly before: KubeObject; readonly after: KubeObject }[];
  /** Everything that is rendered with the edit, likewise. */
  readonly all: readonly KubeObject[];
}

/** `again` is a second render of `before`, or `before` itself. null if the edit adds, removes or renames an object. */
export function compare(
  before: readonly KubeObject[],
  again: readonly KubeObject[],
  after: readonly KubeObject[],
): Comparison | null {
  const [first, second, edited] = [
    indexByIdentity(before, again),
    indexByIdentity(again, before),
    indexByIdentity(after, before),
  ];
  if (first.size !== edited.size) return null;
  const pairs: Comparison["changed"][number][] = [];
  for (const [key, old] of first) {
    const [repeated, now] = [second.get(key), edited.get(key)];
    if (repeated === undefined || now === undefined) return null;
    const random = differences(old, repeated);
    const pair = { before: without(old, random) as KubeObject, after: without(now, random) as KubeObject };
    // An object with a random name can't be shown or bound, so it must not change.
    if (!key.startsWith("?")) pairs.push(pair);
    else if (!isDeepStrictEqual(pair.before, pair.after)) return null;
  }
  return {
    changed: pairs.filter((pair) => !isDeepStrictEqual(pair.before, pair.after)),
    all: pairs.map((pair) => pair.after),
  };
}
