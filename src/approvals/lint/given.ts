// A denial that looks at people by an expression says nothing of what others give to them.
import type { PolicyProblem } from "../../core/config/config.ts";
import type { Match } from "../../core/policy/match.ts";
import { readExpression } from "../cel/expression.ts";
import { fitsAny } from "../policy/glob.ts";

/** Verbs by which somebody may gain access who did not ask for it. */
const giving = ["grant", "extend"] as const;

/** `path`: of the expression. `groups` beside it would also hold for who gains access; `who` means the asker alone. */
export function givenProblems({ if: asked, verbs }: Match, path: PolicyProblem["path"]): readonly PolicyProblem[] {
  const read = asked === undefined ? null : readExpression(asked.expression);
  if (asked === undefined || read?.kind !== "expression") return [];
  const { names } = read.expression;
  const gives = verbs.length === 0 || giving.some((verb) => fitsAny(verbs, verb));
  if (!names.has("who") || names.has("beneficiary") || !gives) return [];
  // Whoever gains access is never an agent, so nothing can be said of them instead.
  if (!/\bwho\b(?!\.(agent|client)\b)/.test(asked.expression)) return [];
  const says =
    "This denies what people ask for, and not access that others ask for on their behalf: say the same of “beneficiary” if they are to have none";
  return [{ path, says, came: asked.expression, isWarning: true }];
}
