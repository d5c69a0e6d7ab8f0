// Warns of a deny rule whose CEL expression tests the requester but not the person who gains access.
import type { PolicyProblem } from "../../core/config/config.ts";
import type { Match } from "../../core/policy/match.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { readExpression } from "../cel/expression.ts";

/** Verbs that can give access to somebody other than the requester. */
const grantVerbs = ["grant", "extend"] as const;

/** `path` points to the expression. A rule's `groups` also covers the beneficiary, but `who` is only the requester. */
export function beneficiaryProblems(
  { if: condition, verbs }: Match,
  path: PolicyProblem["path"],
): readonly PolicyProblem[] {
  const parsed = condition === undefined ? null : readExpression(condition.expression);
  if (condition === undefined || parsed?.kind !== "expression") return [];
  const { names } = parsed.expression;
  const canGiveAccess = verbs.length === 0 || grantVerbs.some((verb) => matchesAnyWildcard(verbs, verb));
  if (!names.has("who") || names.has("beneficiary") || !canGiveAccess) return [];
  // A beneficiary is never an agent, so a test of the agent has no counterpart.
  if (!/\bwho\b(?!\.(agent|client)\b)/.test(condition.expression)) return [];
  const message =
    "This denies what people ask for, and not access that others ask for on their behalf: say the same of “beneficiary” if they are to have none";
  return [{ path, message, actual: condition.expression, isWarning: true }];
}
