// Validates a typed Kubernetes label selector.
// Source: apimachinery pkg/labels/selector.go.
import { type Refusal, refuse } from "../../../core/refusal.ts";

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
  const wrong = requirementsIn(text).find((one) => !requirement.test(tight(one)));
  if (wrong === undefined) return text;
  const where = wrong === text ? "" : wrong.trim() === "" ? ": it has a comma too many" : `: see “${wrong.trim()}”`;
  return refuse(
    "bad-argument",
    `“${text}” is not a label selector${where}.`,
    'Write it like app=checkout,tier!=cache or "tier in (web,api)".',
  );
}

const tight = (text: string): string =>
  text
    .trim()
    .replaceAll(/\s+/g, " ")
    .replaceAll(/ ?([=!<>(),]) ?/g, "$1");

/** Commas inside parentheses separate values, not requirements. */
function requirementsIn(text: string): readonly string[] {
  const found: string[] = [];
  let isOpen = false;
  for (const part of text.split(",")) {
    found.push(isOpen ? `${found.pop()},${part}` : part);
    if (part.includes("(") || part.includes(")")) isOpen = part.lastIndexOf("(") > part.lastIndexOf(")");
  }
  return found;
}
