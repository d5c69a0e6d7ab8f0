// Shows a container's changed environment variables as people write them: `LOG_LEVEL=debug (was info)`.

import { isJsonObject, type Json } from "../../core/json/json.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import type { FieldDifference } from "../../kubernetes/diff.ts";
import { valueText } from "../format.ts";

type Format = (value: string) => string;

const variablePath =
  /^spec\.(?:jobTemplate\.spec\.)?template\.spec\.(containers|initContainers)\[([\w.-]+)\]\.env(?:\[([\w.-]+)\](\.value)?)?$/;

/** Returns null for any other field, and for variables that a name and a value don't describe fully. */
export function variableLines(
  { object }: Pick<ObjectChange, "object">,
  field: FieldDifference,
  format: Format = valueText,
): readonly string[] | null {
  const [, list, container, name = "", valueKey] = variablePath.exec(field.path) ?? [];
  if (container === undefined) return null;
  const prefix = list === "containers" && container === object.name ? "" : `${container} `;
  const lines = valueKey === undefined ? addedOrRemoved(field, format) : changedValue(name, field, format);
  return lines?.map((line) => `${prefix}${line}`) ?? null;
}

/** A list whose names repeat is compared by position, and then the path has a number in place of the name. */
function changedValue(name: string, { before, after }: FieldDifference, format: Format): readonly string[] | null {
  if (typeof before !== "string" || typeof after !== "string" || /^\d+$/.test(name)) return null;
  return [`${name}=${format(quoted(after))} (was ${format(quoted(before))})`];
}

function addedOrRemoved({ path, before, after }: FieldDifference, format: Format): readonly string[] | null {
  if ((before === undefined) === (after === undefined) || /\[\d+\]$/.test(path)) return null;
  const value = before ?? after ?? null;
  const items: readonly Json[] = Array.isArray(value) ? value : [value];
  const lines = items.flatMap((item) => assignment(item, format) ?? []);
  if (lines.length === 0 || lines.length < items.length) return null;
  return lines.map((line) => `${line} (${before === undefined ? "new" : "removed"})`);
}

function assignment(item: Json, format: Format): string | null {
  if (!isJsonObject(item)) return null;
  const { name, value = "", ...others } = item;
  const isPlain = typeof name === "string" && /^[\w.-]+$/.test(name) && Object.keys(others).length === 0;
  return isPlain && typeof value === "string" ? `${name}=${format(quoted(value))}` : null;
}

/** The quotes keep a value from passing for the note behind it, also with look-alikes of a space or a bracket. */
const quoted = (value: string): string => (/^[!#-'*-~]+$/.test(value) ? value : JSON.stringify(value));
