// Restores the zero values that the API server omits, so that a diff shows 4 → 0 and not 4 → nothing.

import { memoizeWeak } from "../core/async/memoize.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../core/json/json.ts";
import { fullName } from "../core/kube/kube.ts";
import { isBuiltInGroup } from "../core/policy/built-in-groups.ts";
import type { PreviewedChange, RedactedChange } from "../core/records/object-change.ts";
import { displayedChange } from "../core/records/plan.ts";
import { redactSides, redactStored } from "./redact-diff.ts";

/** These numbers and booleans of built-in kinds are `omitempty` and not pointers in Go, so absent means 0 or false. */
const leftOutWhenZero: ReadonlySet<string> = new Set([
  "replicas",
  "minReadySeconds",
  "initialDelaySeconds",
  "paused",
  "unschedulable",
  "publishNotReadyAddresses",
  "hostNetwork",
  "hostPID",
  "hostIPC",
  "stdin",
  "stdinOnce",
  "tty",
  "readOnly",
  "globalDefault",
]);

/** Returns the before and after that people and agents see. Secrets become tags, whenever the plan was stored. */
export const changeSides = memoizeWeak((change: PreviewedChange): RedactedChange => {
  const { before, after } = withZeros(displayedChange(change));
  const name = fullName(change.object);
  return change.isCopy ? redactStored(name, { before, after }) : redactSides(name, before, after);
});

/** Adds to each side the zeros that it omits, where the other side has a value. */
export function withZeros({ before, after }: RedactedChange): RedactedChange {
  if (before === null || after === null || !isBuiltIn(before) || !isBuiltIn(after)) return { before, after };
  return { before: filledMap(before, after), after: filledMap(after, before) };
}

function isBuiltIn(object: JsonObject): boolean {
  const [group = "", version] = textAt(object, "apiVersion").split("/");
  return isBuiltInGroup(version === undefined ? "" : group);
}

function fillZeros(value: Json, other: Json | undefined): Json {
  if (isJsonObject(value) && isJsonObject(other)) return filledMap(value, other);
  if (Array.isArray(value) && Array.isArray(other)) return filledList(listAt(value), listAt(other));
  return value;
}

function filledMap(side: JsonObject, other: JsonObject): JsonObject {
  const entries = Object.entries(side).map(([key, value]) => [key, fillZeros(value, at(other, key))] as const);
  const zeros = Object.entries(other).flatMap(([key, value]) => {
    const zero = Object.hasOwn(side, key) || !leftOutWhenZero.has(key) ? undefined : zeroLike(value);
    return zero === undefined ? [] : [[key, zero] as const];
  });
  return Object.fromEntries([...entries, ...zeros]);
}

function zeroLike(value: Json): Json | undefined {
  if (typeof value === "number") return 0;
  return typeof value === "boolean" ? false : undefined;
}

function filledList(side: readonly Json[], others: readonly Json[]): readonly Json[] {
  return side.map((item) => {
    const other = others.find((candidate) => itemKey(candidate) !== "" && itemKey(candidate) === itemKey(item));
    if (!isJsonObject(item) || !isJsonObject(other)) return item;
    return withEmptyValue(filledMap(item, other), other);
  });
}

/** Volume mounts may share a name; containers, variables and volumes have one each. */
const itemKey = (item: Json): string => textAt(item, "mountPath") || textAt(item, "name");

/** An environment variable that is set to nothing is there all the same. */
function withEmptyValue(item: JsonObject, other: JsonObject): JsonObject {
  const isLeftOut = textAt(other, "value") !== "" && !("value" in item) && !("valueFrom" in item);
  return isLeftOut ? { ...item, value: "" } : item;
}
