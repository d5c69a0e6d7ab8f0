// Decides about passkeys by the rules for other verbs, so that a policy needs no rule about them.

import type { Match } from "../../core/policy/match.ts";
import type { Decision, Policy, Question, Rule } from "../../core/policy/policy.ts";
import { enrolVerb } from "../../core/records/enrolment.ts";
import { decideByRules } from "./by-rules.ts";

/** About another person's keys, each of these needs the right to a verb that shows or takes away as much. */
const verbForOthers: ReadonlyMap<string, string> = new Map([
  ["passkeys", "audit"],
  ["passkey remove", "unlink"],
]);

/** Returns null for any other question. A person's own keys need no rule: see `isSelfServiceVerb`. */
export function decidePasskeys(policy: Policy, question: Question): Decision | null {
  if (question.verb === enrolVerb) return decideEnrolment(policy, question);

  const verb = verbForOthers.get(question.verb);
  const owner = question.args.of?.replace("@", "") ?? "me";
  if (verb === undefined || owner === "me" || owner === question.who.userId) return null;

  const decision = decideByRules(policy, { ...question, verb, typed: verb, args: {} });
  if (decision.kind !== "deny") return decision;
  return { ...decision, reason: `For other people's keys, “${question.verb}” counts as “${verb}”. ${decision.reason}` };
}

/**
 * It needs the approvals that its owner would need for `policy apply`. An owner who may not ask for that needs those of
 * every rule under which somebody may. It is never allowed without approvals, since `policy apply` is not.
 */
function decideEnrolment(policy: Policy, question: Question): Decision {
  const verb = "policy apply";
  const asked: Question = {
    ...question,
    verb,
    typed: verb,
    args: {},
    risks: ["policy-change"],
    ...(question.incidents && { incidents: { open: question.incidents.open } }),
  };

  const own = decideByRules(policy, asked);
  if (own.kind === "approvals") return own;

  const rules = policy.rules.filter(({ effect }) => effect.kind === "approvals").map(forEverybody);
  const others = decideByRules({ ...policy, rules }, asked);
  if (others.kind === "approvals") return others;

  const reason = `A passkey needs the approvals of “${verb}”, and no rule says whose those are.`;
  return { kind: "deny", code: "no-rule", rule: "", reason, because: [], policy: policy.digest };
}

/** The rule without its conditions on who asks, and when. An exception for some then replaces no rule. */
function forEverybody(rule: Rule): Rule {
  const { subjects, assurance, onCall, beneficiary, hours, outside, calendars, outsideCalendars, ...rest } = rule.match;
  const { if: condition, ...plain } = rest;
  // Without `verbs`, the expression may be all that keeps the rule to other verbs.
  const keepsCondition = condition === undefined || rest.verbs.length === 0;
  const match: Match = { ...(keepsCondition ? rest : plain), groups: [] };

  const lists = [rest.groups, subjects, onCall, hours, outside, calendars, outsideCalendars];
  const isForSome =
    lists.some((list) => list !== undefined && list.length > 0) ||
    (assurance ?? "none") !== "none" ||
    (beneficiary ?? condition) !== undefined;
  return { ...rule, match, replaces: isForSome ? null : rule.replaces };
}
