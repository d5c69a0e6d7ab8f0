// Defines an assignment, which sets or removes one value of a document, and applies it to JSON.
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt } from "../../core/json/json.ts";

export type Path = readonly (string | number)[];
export type Scalar = string | number | boolean;

export interface Assignment {
  /** Missing maps and lists are created. An index after the end of a list adds an item. */
  readonly path: Path;
  /** undefined removes the key or the item, and the maps and lists that are left empty. */
  readonly value: Json | undefined;
}

export const isEmptyCollection = (value: Json | undefined): boolean =>
  typeof value === "object" && value !== null && Object.keys(value).length === 0;

export const withPrefix = (prefix: Path, all: readonly Assignment[]): readonly Assignment[] =>
  all.map(({ path, value }) => ({ path: [...prefix, ...path], value }));

/** Applies them in order. */
export const applyAssignments = (values: JsonObject, all: readonly Assignment[]): JsonObject =>
  mapAt(all.reduce<Json | undefined>((result, next) => withValue(result, next, isEmptyCollection), values));

/** `isDropped` says which of the maps and lists above a removed value go with it. */
export function withValue(
  old: Json | undefined,
  { path: [step, ...path], value }: Assignment,
  isDropped: (rest: Json) => boolean = () => false,
): Json | undefined {
  if (step === undefined) return value;
  const fits = typeof step === "string" ? isJsonObject(old) : Array.isArray(old);
  if (value === undefined && (!fits || step === -1)) return old !== undefined && isDropped(old) ? undefined : old;
  const child = withValue(at(old, step), { path, value }, isDropped);
  const result =
    typeof step === "number"
      ? listAt(old).toSpliced(step, 1, ...(child === undefined ? [] : [child]))
      : child === undefined
        ? Object.fromEntries(Object.entries(mapAt(old)).filter(([key]) => key !== step))
        : { ...mapAt(old), [step]: child };
  return value === undefined && isDropped(result) ? undefined : result;
}
