// Assigns the values of a Helm release, and writes their paths as `--set` takes them.
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt } from "../core/json/json.ts";
import type { Assignment, ValuePath } from "../core/records/helm.ts";
import { isPlainName } from "../core/secrets/secret-names.ts";

/** Changes the values like `--set`: an index changes one item, and a gap in a list is null. */
export function assignedValues(base: JsonObject, assignments: readonly Assignment[]): JsonObject {
  const assign = (values: Json, { path, value, isRemoval }: Assignment): Json =>
    isRemoval ? withoutValue(values, path) : withValue(values, path, value);
  return mapAt(assignments.reduce(assign, base));
}

function withoutValue(values: Json, path: ValuePath): Json {
  if (at(values, ...path) === undefined) return values;
  const [parentPath, last] = [path.slice(0, -1), path.at(-1)];
  const parent = at(values, ...parentPath);
  const rest = isJsonObject(parent)
    ? Object.fromEntries(Object.entries(parent).filter(([key]) => key !== last))
    : listAt(parent).filter((_, index) => index !== last);
  return withValue(values, parentPath, rest);
}

function withValue(old: Json | undefined, [step, ...rest]: ValuePath, value: Json): Json {
  if (step === undefined) return value;
  if (typeof step === "string") return { ...mapAt(old), [step]: withValue(at(mapAt(old), step), rest, value) };
  const list = listAt(old);
  return Array.from({ length: Math.max(list.length, step + 1) }, (_, index) =>
    index === step ? withValue(list[index], rest, value) : (list[index] ?? null),
  );
}

/** Whether a value at `path` is gone or replaced once `later` is assigned. */
export function isReplacedBy(path: ValuePath, later: ValuePath): boolean {
  const fork = later.findIndex((step, index) => step !== path[index]);
  return fork === -1 || typeof later[fork] !== typeof path[fork];
}

/** Escapes only what must be, so that each path has one spelling. Source: helm pkg/strvals. */
export const formatValuePath = (path: ValuePath): string =>
  path
    .map((step) => (typeof step === "number" ? `[${step}]` : `.${step.replaceAll(/[.,=[\\]/g, "\\$&")}`))
    .join("")
    .slice(1);

/** Whether the value names a Secret, as under `extraEnvVarsSecret`. Outside of charts, such a key holds the secret itself. */
export const namesSecret = (key: string, value: Json): boolean =>
  /(?:env(?:vars|from)?|certificates|certs|configuration|config|scripts)secret$/i.test(key) &&
  typeof value === "string" &&
  isPlainName(value);

/** Helm's `--set` takes larger digits as text. */
export const isInt64 = (digits: string): boolean => BigInt.asIntN(64, BigInt(digits)) === BigInt(digits);
