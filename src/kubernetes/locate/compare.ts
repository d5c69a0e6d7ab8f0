// Compares two renders of an app or a release, without the fields that differ from one render to the next.
import { isDeepStrictEqual } from "node:util";
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Path } from "./assignments.ts";
import type { Identity } from "./fields.ts";
import {
  countCommonWords,
  hasHookAnnotation,
  identityKey,
  isConfigMap,
  isJob,
  pairObjects,
  renderedName,
} from "./pairs.ts";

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

export interface Comparison {
  /** The objects that the edit changes or renames, without the fields that differ from one render to the next. */
  readonly changed: readonly { readonly before: KubeObject; readonly after: KubeObject }[];
  /** Everything that is rendered with the edit, likewise, except objects with random names. */
  readonly all: readonly KubeObject[];
}

/** Among the changed objects, one with a random name has a `generateName` with `*` for the random end. */
export const hasRandomName = (object: KubeObject): boolean => renderedName(object).endsWith("*");

/** Other objects would lose their data, their address or their pods with a new name. */
function mayFollow(old: KubeObject, now: KubeObject, isRandom: boolean): boolean {
  const isDisposable = isJob(old) || (isConfigMap(old) ? !isRandom : hasHookAnnotation(old) && old.kind !== "Secret");
  return isDisposable && objectIdentity(old).namespace === objectIdentity(now).namespace;
}

/**
 * `again` is a second render of `before`, or `before` itself. null if the edit adds or removes an object, or renames
 * one that is no Job, hook or ConfigMap.
 */
export function compare(
  before: readonly KubeObject[],
  again: readonly KubeObject[],
  after: readonly KubeObject[],
): Comparison | null {
  const [second, edited] = [pairObjects(before, again), pairObjects(before, after)];
  if (edited.added.length > 0) return null;
  const [changed, all]: [Comparison["changed"][number][], KubeObject[]] = [[], []];
  for (const [index, old] of before.entries()) {
    const [repeated, now] = [second.partners[index], edited.partners[index]];
    if (repeated === undefined || now === undefined) return null;
    const isRandom = identityKey(old) !== identityKey(repeated);
    const random = differences(old, repeated);
    const stable = (object: KubeObject): KubeObject => {
      const kept = without(object, random) as KubeObject;
      if (!isRandom) return kept;
      const generateName = withoutRandomEnd(renderedName(object), [renderedName(old), renderedName(repeated)]);
      return { ...kept, metadata: { ...mapAt(kept, "metadata"), generateName } };
    };
    const pair = { before: stable(old), after: stable(now) };
    if (!isRandom) all.push(pair.after);
    if (isDeepStrictEqual(pair.before, pair.after)) continue;
    if (identityKey(old) !== identityKey(now) && !mayFollow(old, now, isRandom)) return null;
    changed.push(pair);
  }
  return { changed, all };
}

/** `samples` are two names of one object, which show how many words at the end are random. */
function withoutRandomEnd(name: string, [a, b]: readonly [string, string]): string {
  const randomWords = a.split("-").length - countCommonWords(a, b);
  return [...name.split("-").slice(0, -randomWords), "*"].join("-");
}

/** Names an object for which `compare` fails: "adds Service web-v2". */
export function describeMismatch(
  before: readonly KubeObject[],
  again: readonly KubeObject[],
  after: readonly KubeObject[],
): string {
  const title = (object: KubeObject) => `${textAt(object, "kind")} ${renderedName(object)}`;
  const [second, edited] = [pairObjects(before, again), pairObjects(before, after)];
  if (edited.added[0] !== undefined) return `adds ${title(edited.added[0])}`;
  for (const [index, old] of before.entries()) {
    const [repeated = old, now] = [second.partners[index], edited.partners[index]];
    if (now === undefined) return `removes ${title(old)}`;
    if (compare([old], [repeated], [now]) !== null) continue;
    const isRandom = identityKey(old) !== identityKey(repeated);
    return isRandom ? `changes a ${textAt(old, "kind")} with a random name` : `renames ${title(old)}`;
  }
  return "gives other objects from one render to the next";
}
