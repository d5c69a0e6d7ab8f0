// Checks that a policy rule with a CI condition applies only to changes.
import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { matchesOnlyChanges } from "./incident.ts";

export function ciProblems(rule: Rule, index: number, facts: PolicyFacts): readonly PolicyProblem[] {
  if (rule.match.ci === undefined || matchesOnlyChanges(rule, facts)) return [];
  const message = `Rule “${rule.name}” asks about a CI result, which counts only for changes. Write “actions: change”`;
  return [{ path: ["policy", "rules", index, "when"], message }];
}
