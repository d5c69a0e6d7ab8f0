// Finds unknown placeholders and YAML pitfalls anywhere in a runbook, including its embedded objects.
import { at, isJsonObject, type Json, mapAt } from "../../../core/json/json.ts";
import { builtInRunValues, findPlaceholders } from "../../../core/runbooks/fill.ts";
import type { Path, Problem } from "../../problem.ts";
import { checkKnownName } from "../../suggestion.ts";

export function placeholderProblems(runbook: Json): readonly Problem[] {
  const knownNames = [...Object.keys(mapAt(runbook, "parameters")), ...Object.keys(builtInRunValues("", 0))];
  const visit = (value: Json | undefined, path: Path): readonly Problem[] => {
    if (findPlaceholders(String(path.at(-1))).length > 0)
      return [{ path, message: "Placeholders are filled in values only; write this key out." }];
    if (typeof value !== "string") return childEntries(value).flatMap(([key, part]) => visit(part, [...path, key]));
    return findPlaceholders(value).flatMap((name) => checkKnownName(path, "parameter", name, knownNames));
  };
  return ["cluster", "namespace", "steps", "finally"].flatMap((key) => visit(at(runbook, key), [key]));
}

/**
 * Finds values that YAML probably misread or that JSON can't hold. It runs before the schema, whose error would only
 * say “a map”.
 */
export function yamlPitfallProblems(
  value: Json | undefined,
  path: Path,
  ancestors: readonly unknown[] = [],
): readonly Problem[] {
  const message = ancestors.includes(value)
    ? "This alias stands inside its own anchor; write the value out."
    : checkYamlValue(value);
  if (message !== null) return [{ path, message }];
  return childEntries(value).flatMap(([key, part]) => yamlPitfallProblems(part, [...path, key], [...ancestors, value]));
}

function checkYamlValue(value: Json | undefined): string | null {
  if (typeof value === "number") return Number.isFinite(value) ? null : `${value} is not a number that JSON can hold.`;
  if (typeof value === "string") return value.isWellFormed() ? null : "This text holds half of a Unicode character.";
  if (!isJsonObject(value)) return null;
  if (Object.getPrototypeOf(value) !== Object.prototype)
    return "JSON can't hold a value with this tag; remove the tag.";
  if (Object.hasOwn(value, "<<"))
    return "YAML 1.2 has no merge key “<<”. Write the keys out, or use an alias for the whole map.";
  const [key = ""] = Object.keys(value);
  if (!key.startsWith("{ ") || value[key] !== null) return null;
  const placeholder = `{{${key.slice(1, -1).trim()}}}`;
  return `YAML reads ${placeholder} without quotes as a map. Write "${placeholder}".`;
}

function childEntries(value: Json | undefined): readonly (readonly [string | number, Json])[] {
  return Array.isArray(value) ? [...value.entries()] : Object.entries(mapAt(value));
}
