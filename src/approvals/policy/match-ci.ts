// Evaluates a rule's condition on a CI result. An unknown result restricts, and permits nothing.

import type { Match } from "../../core/policy/match.ts";
import type { Policy, Question } from "../../core/policy/policy.ts";
import { type CiCondition, ciKey } from "../../core/records/ci.ts";
import { type Condition, makeCondition, yesOrNo } from "./condition.ts";
import { expandQuestion } from "./implied.ts";
import { matchQuestion } from "./match.ts";
import { asAgentAndPerson } from "./match-agent.ts";

/** A red build must not block `halt` or `policy apply`, unless the rule names them. */
export function appliesToChange({ verbs }: Match, { verb, verbKind, places }: Question): boolean {
  return (
    verbKind === "change" && (places.length > 0 || (verbs.includes("*") ? verbs.includes(verb) : verbs.length > 0))
  );
}

export function ciConditions(match: Match, question: Question): readonly Condition[] {
  if (match.ci === undefined) return [];
  if (!appliesToChange(match, question))
    return [{ description: `ci: does not count for ${question.verb}`, holds: "no" }];
  const key = ciKey(match.ci);
  const result = question.ci?.[key];
  return [
    makeCondition(
      `ci ${key}`,
      result ?? "not known",
      [match.ci.is],
      result === undefined ? "open" : yesOrNo(result === match.ci.is),
    ),
  ];
}

/** The results that can change the decision, each once. Other requests never wait for GitHub. */
export function neededCiConditions(policy: Policy, question: Question): readonly CiCondition[] {
  const needed = new Map<string, CiCondition>();
  for (const { name, match } of policy.rules) {
    if (match.ci === undefined) continue;
    const mayMatch = (part: Question) =>
      appliesToChange(match, part) && matchQuestion(name, match, "denies", part).places.size > 0;
    if (expandQuestion(policy, question).flatMap(asAgentAndPerson).some(mayMatch))
      needed.set(ciKey(match.ci), match.ci);
  }
  return [...needed.values()];
}
