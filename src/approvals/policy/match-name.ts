// Compares a name with those of a rule. Another spelling of one is undecided, so the rule restricts it and permits nothing.

import { getOwn } from "../../core/get-own.ts";
import type { Place } from "../../core/policy/policy.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { hasMisspelling, isMisspelling } from "../../core/text/spelling.ts";
import type { ConditionResult } from "./condition.ts";

export function matchName(patterns: readonly string[], name: string): ConditionResult {
  if (matchesAnyWildcard(patterns, name)) return "yes";
  return hasMisspelling(patterns, name) ? "open" : "no";
}

/** Whether one of a person's groups or schedules is another spelling of one of the rule's. */
export function hasOtherSpelling(expected: readonly string[], actual: readonly string[]): boolean {
  return actual.some((name) => hasMisspelling(expected, name));
}

export function matchLabel(labels: Place["labels"], key: string, pattern: string): ConditionResult {
  const value = getOwn(labels, key);
  if (value !== undefined && matchName([pattern], value) === "yes") return "yes";

  const isAlike = ([other, text]: readonly [string, string]): boolean =>
    (other === key || isMisspelling(key, other)) && matchName([pattern], text) !== "no";
  return Object.entries(labels).some(isAlike) ? "open" : "no";
}
