// Checks a policy rule that demands `--undo-if-worse`.

import type { PolicyProblem } from "../../core/config/config.ts";
import type { Rule } from "../../core/policy/policy.ts";

export function undoProblems(rule: Rule, path: readonly (string | number)[]): readonly PolicyProblem[] {
  if (rule.undoIfWorse !== true) return [];
  const problem = (message: string): readonly PolicyProblem[] => [{ path: [...path, "undoIfWorse"], message }];
  if (rule.effect.kind === "deny") return problem("What is denied needs no undo: leave it out, or write “allow: true”");
  if (rule.match.verbs.length > 0) return [];
  return problem(
    "This would refuse every change without an exact undo, rollbacks too; name the verbs under “when”, such as “set image”",
  );
}
