// Checks that a policy rule's limits are valid and let something through.
import type { PolicyProblem } from "../../core/config/config.ts";
import type { Rule } from "../../core/policy/policy.ts";

export function limitProblems(rule: Rule, path: readonly (string | number)[]): readonly PolicyProblem[] {
  if (rule.limits === undefined) return [];
  const limits = Object.entries(rule.limits);
  if (rule.effect.kind === "deny")
    return [
      { path: [...path, "limits"], message: "What is denied has no limits: leave them out, or write “allow: true”" },
    ];
  if (limits.length === 0)
    return [{ path: [...path, "limits"], message: "No limit is written; write one, or leave it out" }];
  return limits.flatMap(([name, max]) => {
    if (Number.isInteger(max) && max >= 1) return [];
    const message = `A limit of ${max} ${name} lets nothing through; write at least 1, or a rule that denies`;
    return [{ path: [...path, "limits", name], message, actual: String(max) }];
  });
}
