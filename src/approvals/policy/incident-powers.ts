// Adds to a policy decision which incident relaxed or permitted it, or why none did.

import type { Decision, Policy, Question } from "../../core/policy/policy.ts";
import type { IncidentPowers } from "../../core/records/incident-powers.ts";
import { expandQuestion, ruleAppliesTo } from "./implied.ts";
import { matchQuestion } from "./match.ts";
import { checkIncidentPowers, relaxesReplacedRule } from "./match-incident.ts";
import { findUnnamed } from "./runs-text.ts";

export function withIncidentPowers(
  policy: Policy,
  question: Question,
  decide: (question: Question) => Decision,
): Decision {
  const decision = decide(question);
  if (question.incidents === undefined || decision.kind === "allow") return decision;
  const { open, here } = question.incidents;
  const incident = (here ?? open.find(({ isPrivate }) => !isPrivate))?.id;
  if (incident === undefined) return decision;
  const outsideDecision = here === undefined ? decision : decide({ ...question, incidents: { open } });
  const candidates = candidateIncidentRules(policy, question, outsideDecision);
  const unused = candidates.find(({ isUsed }) => !isUsed);
  const unusedNote = unused === undefined ? null : `Rule ${unused.rule} does not apply: ${unused.message}.`;
  if (decision.kind === "deny")
    return unusedNote === null ? decision : { ...decision, reason: `${decision.reason} ${unusedNote}` };
  const used = candidates.find(({ rule, isUsed }) => isUsed && decision.rules.includes(rule));
  if (used === undefined)
    return unusedNote === null ? decision : { ...decision, powers: { incident, isUsed: false, says: unusedNote } };
  const powers: IncidentPowers = {
    incident,
    isUsed: true,
    says: `Relaxed by rule ${used.rule}: ${used.message}.`,
    ...(here?.setBy.kind === "person" ? { setBy: here.setBy.who.userId } : {}),
  };
  return { ...decision, powers };
}

/** The rules that would relax or permit this if their incident counted. `outsideDecision` is made outside its channel. */
function candidateIncidentRules(policy: Policy, question: Question, outsideDecision: Decision) {
  const { rules } = policy;
  const lacksRule = outsideDecision.kind === "deny" && outsideDecision.code === "no-rule";
  const changes = expandQuestion(policy, question).filter(({ verbKind }) => verbKind === "change");
  return rules
    .filter(
      (rule) =>
        rule.match.incident !== undefined &&
        rule.effect.kind === "approvals" &&
        (lacksRule || relaxesReplacedRule(rule, rules)),
    )
    .flatMap((rule) =>
      changes
        .filter(
          (change) =>
            ruleAppliesTo(rule.match, change) &&
            findUnnamed(policy, rule.match, change) === null &&
            matchQuestion(rule.name, rule.match, "permits", change).surely.size > 0,
        )
        .map((change) => ({ rule: rule.name, ...checkIncidentPowers(rule, change) })),
    );
}
