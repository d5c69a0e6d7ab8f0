// Finds the rule that lets a change through only together with its undo.

import type { Policy, Question, Rule } from "../../core/policy/policy.ts";
import { decidePolicy } from "./policy.ts";

/**
 * For a question that the policy does not deny. The demand holds wherever a denial with the same condition would: also for
 * implied verbs, for steps, and where a fact is unknown.
 */
export function ruleDemandingUndo(policy: Policy, question: Question): string | null {
  // The bot's own settings have no place. Nothing must keep people from a halt, or from changing the rule.
  const hasPlaces = [question, ...(question.steps ?? [])].some(({ places }) => places.length > 0);
  if (question.verbKind !== "change" || !hasPlaces || !policy.rules.some(({ undoIfWorse }) => undoIfWorse)) return null;
  const asDenial = (rule: Rule): Rule => (rule.undoIfWorse ? { ...rule, effect: { kind: "deny", reason: "" } } : rule);
  const decision = decidePolicy({ ...policy, freezes: [], rules: policy.rules.map(asDenial) }, question);
  return decision.kind === "deny" ? decision.rule : null;
}
