// Says which of a request's risks a rule may have matched, so that approvers are always shown those.

import type { Policy, Rule } from "../../core/policy/policy.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import { agentsRule } from "../../core/records/agent-names.ts";
import type { Request } from "../../core/records/request.ts";

export type IsMatched = (risk: RiskFact) => boolean;

/** In doubt a risk counts as matched: if another policy decided the request, or if an `if` reads the risks. */
export function matchedRiskFilter(policy: Policy, request: Pick<Request, "rules" | "policyDigest">): IsMatched {
  const isGone = (name: string): boolean => name !== agentsRule && !policy.rules.some((rule) => rule.name === name);
  if (policy.digest !== request.policyDigest || request.rules.some(isGone)) return () => true;
  // A request names only the rules that require approvals. An allow rule may have replaced a stricter one.
  const rules = policy.rules.filter(({ name, effect }) => effect.kind === "allow" || request.rules.includes(name));
  return (risk) => rules.some((rule) => ruleTestsRisk(rule, risk));
}

function ruleTestsRisk({ match }: Rule, { kind, isKnown, countsAsNew }: RiskFact): boolean {
  const isNew = isKnown !== true || countsAsNew === true;
  return (
    match.risks.includes(kind) ||
    (isNew && match.newRisks?.includes(kind) === true) ||
    (isNew && match.newRisksExcept?.includes(kind) === false) ||
    /\brisks\b/.test(match.if?.expression ?? "")
  );
}
