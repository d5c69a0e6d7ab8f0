// Works out the patch of an edit: only what differs, and never a value that the bot has hidden.

import { canonicalJson, sameJson } from "../../core/json/digest.ts";
import { isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { applyEdits } from "../../kubernetes/edits.ts";

type Path = readonly (string | number)[];

export interface Operation {
  readonly op: "add" | "remove" | "replace" | "test";
  readonly path: Path;
  readonly value?: Json;
}

export interface Patch {
  readonly type: "merge" | "json";
  readonly body: Json;
}

/** Also finds a mark that is a part of a text, or whose surroundings were edited. */
const holdsHidden = (value: Json | undefined): boolean => /\*\*\*|\[redacted/.test(JSON.stringify(value ?? null));

export function checkNothingHidden(operations: readonly Operation[]): Refusal | null {
  const found = operations.find(({ op, path, value }) => holdsHidden(path) || (op !== "test" && holdsHidden(value)));
  if (found === undefined) return null;
  return refuse(
    "bad-value",
    `${found.path.join(".")} holds the mark of a hidden value, which would be written in place of the real one.`,
    "Leave a hidden value where it is, under its name and with the text around it, or replace it whole.",
  );
}

/** A merge patch would replace a list whole, with its hidden values, so a change in a list is a JSON patch. */
export function toPatch(operations: readonly Operation[]): Patch {
  const isInList = operations.some(({ path }) => path.some((step) => typeof step === "number"));
  if (!isInList) {
    const edits = operations.map(({ path, value }) => ({ path, after: value ?? null }));
    return { type: "merge", body: applyEdits({}, edits) };
  }

  const pointer = (path: Path) =>
    path.map((step) => `/${String(step).replaceAll("~", "~0").replaceAll("/", "~1")}`).join("");
  return { type: "json", body: operations.map((operation) => ({ ...operation, path: pointer(operation.path) })) };
}

export function listOperations(
  before: Json | undefined,
  after: Json | undefined,
  path: Path = [],
): readonly Operation[] {
  if (sameJson(before, after)) return [];
  if (after === undefined) return [{ op: "remove", path }];
  if (before === undefined) return [{ op: "add", path, value: after }];
  if (Array.isArray(before) && Array.isArray(after)) return inList(listAt(before), listAt(after), path);
  if (!isJsonObject(before) || !isJsonObject(after)) return [{ op: "replace", path, value: after }];

  const own = (map: JsonObject, key: string) => (Object.hasOwn(map, key) ? map[key] : undefined);
  return Object.keys({ ...before, ...after }).flatMap((key) =>
    listOperations(own(before, key), own(after, key), [...path, key]),
  );
}

/** Goes from the end, so that each index is still right when its turn comes. */
function inList(before: readonly Json[], after: readonly Json[], path: Path): readonly Operation[] {
  const isNamed = [before, after].every(hasUniqueNames);
  const keyOf = isNamed ? (item: Json) => textAt(item, "name") : canonicalJson;
  // Hidden values all look the same, so nobody can tell which of these the person kept.
  const hidden = before.filter(holdsHidden).map(keyOf);
  if (new Set(hidden).size < hidden.length && !keepsHiddenInPlace(before, after))
    return [{ op: "replace", path, value: after }];

  const guard = (index: number): readonly Operation[] =>
    isNamed ? [{ op: "test", path: [...path, index, "name"], value: keyOf(before[index] ?? null) }] : [];
  const change = (from: number, to: number): readonly Operation[] => {
    const operations = listOperations(before[from], after[to], [...path, from]);
    return operations.length === 0 ? [] : [...guard(from), ...operations];
  };

  const operations: Operation[] = [];
  let [oldEnd, newEnd] = [before.length, after.length];
  for (const [from, to] of [...matchItems(before.map(keyOf), after.map(keyOf)).toReversed(), [-1, -1] as const]) {
    const isOneChanged = !isNamed && oldEnd - from === 2 && newEnd - to === 2;
    if (isOneChanged) operations.push(...change(from + 1, to + 1));
    else {
      for (let index = oldEnd - 1; index > from; index -= 1)
        operations.push(...guard(index), { op: "remove", path: [...path, index] });
      for (const value of after.slice(to + 1, newEnd).toReversed())
        operations.push({ op: "add", path: [...path, from + 1], value });
    }
    if (from !== -1) operations.push(...change(from, to));
    [oldEnd, newEnd] = [from, to];
  }
  return operations;
}

function hasUniqueNames(items: readonly Json[]): boolean {
  const names = items.map((item) => textAt(item, "name"));
  return !names.includes("") && !holdsHidden(names) && new Set(names).size === names.length;
}

/** Each hidden item is at its index, after the same item, which may be its flag. */
const keepsHiddenInPlace = (before: readonly Json[], after: readonly Json[]): boolean =>
  before.every(
    (item, at) => !holdsHidden(item) || (sameJson(item, after[at]) && sameJson(before[at - 1], after[at - 1])),
  );

/** Returns the indexes of a longest common subsequence. */
function matchItems(before: readonly string[], after: readonly string[]): readonly (readonly [number, number])[] {
  const width = after.length + 1;
  const table = new Uint32Array((before.length + 1) * width);
  const length = (from: number, to: number): number => table[from * width + to] ?? 0;
  for (let from = before.length - 1; from >= 0; from -= 1)
    for (let to = after.length - 1; to >= 0; to -= 1)
      table[from * width + to] =
        before[from] === after[to]
          ? length(from + 1, to + 1) + 1
          : Math.max(length(from + 1, to), length(from, to + 1));

  const pairs: [number, number][] = [];
  for (let [from, to] = [0, 0]; from < before.length && to < after.length; ) {
    if (before[from] === after[to]) pairs.push([from++, to++]);
    else if (length(from + 1, to) >= length(from, to + 1)) from += 1;
    else to += 1;
  }
  return pairs;
}
