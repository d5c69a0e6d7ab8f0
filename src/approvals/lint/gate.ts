// Checks that a rule with a quality gate applies only to changes, and names a known cluster and account.
import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { parseDataset } from "../../core/records/quality.ts";
import { matchesOnlyChanges } from "./incident.ts";

export function gateProblems(rule: Rule, index: number, facts: PolicyFacts): readonly PolicyProblem[] {
  const { quality } = rule.match;
  if (quality === undefined) return [];
  const { cluster } = parseDataset(quality.dataset);
  const clusters: readonly string[] = facts.clusters.map(({ name }) => name);
  const isAccount = quality.account === undefined || facts.accounts?.includes(quality.account) !== false;
  return [
    ...(matchesOnlyChanges(rule, facts)
      ? []
      : ["asks about a gate, which counts only for changes. Write “actions: change”"]),
    ...(clusters.includes(cluster)
      ? []
      : [`names the unknown cluster “${cluster}”. Write one of ${clusters.join(", ")}`]),
    ...(isAccount ? [] : [`names the unknown account “${quality.account}”. Add it under “accounts”`]),
  ].map((message) => ({
    path: ["policy", "rules", index, "when", "quality"],
    message: `Rule “${rule.name}” ${message}`,
  }));
}
