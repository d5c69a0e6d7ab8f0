// Lists the quality gates and the environments that a feature must read before the policy decides a question.

import type { Policy, Question } from "../../core/policy/policy.ts";
import type { GateCondition } from "../../core/records/quality.ts";
import { expandQuestion } from "./implied.ts";
import { matchQuestion } from "./match.ts";
import { asAgentAndPerson } from "./match-agent.ts";
import { gateApplies } from "./match-gate.ts";
import { healthChecks } from "./match-health.ts";

/** The gates that can change the decision. Other requests read no log. */
export function neededGates(policy: Policy, question: Question): readonly GateCondition[] {
  const needed = new Map<string, GateCondition>();
  for (const { name, match } of policy.rules) {
    if (match.quality === undefined) continue;
    const mayMatch = (part: Question) =>
      gateApplies(match, part) && matchQuestion(name, match, "denies", part).places.size > 0;
    if (expandQuestion(policy, question).flatMap(asAgentAndPerson).some(mayMatch))
      needed.set(`${match.quality.dataset} ${match.quality.account}`, match.quality);
  }
  return [...needed.values()];
}

/** The environments whose health can change the decision. Other requests read no pods. */
export function neededHealthEnvironments(policy: Policy, question: Question): readonly string[] {
  const needed = policy.rules.flatMap(({ name, match }) => {
    const environments = healthChecks(match).map((check) => check.in);
    const mayMatch = (part: Question) => matchQuestion(name, match, "denies", part).places.size > 0;
    return environments.length > 0 && expandQuestion(policy, question).flatMap(asAgentAndPerson).some(mayMatch)
      ? environments
      : [];
  });
  return [...new Set(needed)];
}
