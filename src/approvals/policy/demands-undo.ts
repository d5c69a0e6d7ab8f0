// Finds the rule that lets a change through only together with its undo.

import type { Policy, Question, Rule } from "../../core/policy/policy.ts";
import { decidePolicy } from "./policy.ts";

/**
 * Call this for a question that the policy does not deny. The demand applies wherever a deny rule with the same condition
 * would: also to implied verbs, to steps, and where a fact is unknown. Affected objects are not written, so they have no undo.
 */
export function ruleDemandingUndo(policy: Policy, question: Question): string | null {
  // Changes to the bot's own settings have no place. Nothing may keep people from halting, or from changing the rule.
  const hasPlaces = [question, ...(question.steps ?? [])].some(({ places }) => places.length > 0);
  if (question.verbKind !== "change" || !hasPlaces || !policy.rules.some(({ undoIfWorse }) => undoIfWorse)) return null;
  const asDenial = (rule: Rule): Rule => (rule.undoIfWorse ? { ...rule, effect: { kind: "deny", reason: "" } } : rule);
  const decision = decidePolicy(
    { ...policy, freezes: [], rules: policy.rules.map(asDenial) },
    { ...question, affects: {} },
  );
  return decision.kind === "deny" ? decision.rule : null;
}
