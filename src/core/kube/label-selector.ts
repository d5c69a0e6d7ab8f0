// Validates and parses a typed Kubernetes label selector.
// Source: apimachinery pkg/labels/selector.go.
import type { JsonObject } from "../json/json.ts";
import { isRefusal, type Refusal, refuseValue } from "../refusal.ts";

const name = "[A-Za-z0-9](?:[\\w.-]{0,61}[A-Za-z0-9])?";
const key = `(?:[a-z0-9][a-z0-9.-]{0,252}/)?${name}`;
const value = `(?:${name})?`;
/** Matches one requirement that has no spaces around its operators. */
const requirement = new RegExp(
  `^(?:!?${key}|${key}(?:==?|!=)${value}|${key}[<>]\\d+|${key} (?:in|notin)\\(${value}(?:,${value})*\\))$`,
);

/** Returns the text unchanged if all of its requirements are valid. */
export function readSelector(text: string): string | Refusal {
  if (text.trim() === "") return text;
  const wrong = splitRequirements(text).find((part) => !requirement.test(stripOperatorSpaces(part)));
  if (wrong === undefined) return text;
  const where = wrong === text ? "" : wrong.trim() === "" ? ": it has a comma too many" : `: see “${wrong.trim()}”`;
  return refuseValue(
    text,
    `“${text}” is not a label selector${where}.`,
    'Write it like app=checkout,tier!=cache or "tier in (web,api)".',
  );
}

/** The selector as manifests have it. Equal selectors give equal values, in whatever order they were typed. */
export function parseLabelSelector(text: string): JsonObject | Refusal {
  const valid = readSelector(text);
  if (isRefusal(valid)) return valid;
  if (text.trim() === "" || /[<>]/.test(text))
    return refuseValue(text, `“${text}” can't be used as a selector here.`, "Write it like team=shop,tier!=cache.");
  const matchLabels = new Map<string, string>();
  const matchExpressions: JsonObject[] = [];
  for (const part of new Set(splitRequirements(text).map(stripOperatorSpaces).toSorted())) {
    const [, not, key = "", sign = "", rest = ""] = /^(!?)([^=! ]+)(==?|!=| in\(| notin\(|)([^)]*)/.exec(part) ?? [];
    if (sign === "") matchExpressions.push({ key, operator: not === "" ? "Exists" : "DoesNotExist" });
    else if (sign.startsWith("=") && !matchLabels.has(key)) matchLabels.set(key, rest);
    else
      matchExpressions.push({ key, operator: /!|not/.test(sign) ? "NotIn" : "In", values: rest.split(",").toSorted() });
  }
  return { matchLabels: Object.fromEntries(matchLabels), matchExpressions };
}

const stripOperatorSpaces = (text: string): string =>
  text
    .trim()
    .replaceAll(/\s+/g, " ")
    .replaceAll(/ ?([=!<>(),]) ?/g, "$1");

/** Commas inside parentheses separate values, not requirements. */
function splitRequirements(text: string): readonly string[] {
  const found: string[] = [];
  let isOpen = false;
  for (const part of text.split(",")) {
    found.push(isOpen ? `${found.pop()},${part}` : part);
    if (part.includes("(") || part.includes(")")) isOpen = part.lastIndexOf("(") > part.lastIndexOf(")");
  }
  return found;
}
