// Decides one question by the rules that match it. The first kind of denial that applies is the answer.

import { hasDefaultApprovers, openToWorkspace, wholeWorkspace } from "../../core/policy/approvers.ts";
import type { Decision, Freeze, Policy, Question, Rule } from "../../core/policy/policy.ts";
import { dependsOnExpiredGroups } from "./expired-groups.ts";
import { findFreeze } from "./find-freeze.ts";
import { formatGateReason, isGateRule } from "./match-gate.ts";
import { formatHealthDenial } from "./match-health.ts";
import { noRuleDenial } from "./no-rule.ts";
import { listReasons } from "./rule-reasons.ts";
import {
  countsAnywhere,
  findUncoveredPlace,
  type Matches,
  matchRules,
  replacersOf,
  rulesInForce,
} from "./rules-in-force.ts";
import { findRunsText } from "./runs-text.ts";
import { type Denial, formatUncertainDenial } from "./sign-in-denial.ts";
import { alwaysNeedApproval, isSelfServiceVerb, onlyExplainsRules } from "./special-verbs.ts";
import { combinedRequirement } from "./strictest.ts";

interface Facts {
  readonly policy: Policy;
  readonly question: Question;
  readonly origin: Question | undefined;
  readonly matches: Matches;
  /** The fields that every decision has. */
  readonly shared: Pick<Decision, "because" | "policy">;
}

/** If `origin` is given, it implies the question. Then the origin's replacements apply, and only `needsRule` needs a rule. */
export function decideByRules(policy: Policy, question: Question, origin?: Question): Decision {
  const isForAgent = question.verb === "output" && question.who.agent !== undefined;
  if (isSelfServiceVerb(question.verb) && !isForAgent)
    return { kind: "allow", rules: [], because: [], policy: policy.digest };

  const freeze = findFreeze(policy, [question]);
  const matches = matchRules(policy, question, origin);
  const reasons = listReasons(
    matches,
    policy.freezes.filter((candidate) => candidate === freeze),
  );
  // A rule's conditions spell the name, the namespace and the labels of each place.
  const hasHidden = question.places.some(({ isHidden }) => isHidden === true);
  const because = hasHidden ? reasons.map((reason) => ({ ...reason, of: [] })) : reasons;
  const facts: Facts = { policy, question, origin, matches, shared: { because, policy: policy.digest } };

  return (
    checkDenyRules(facts) ??
    checkEachPlaceAllowed(facts) ??
    checkWithinLimits(facts) ??
    checkNotFrozen(facts, freeze) ??
    decideApprovals(facts)
  );
}

function checkDenyRules(facts: Facts): Decision | null {
  const { question, matches, shared } = facts;
  // A gate opens by itself, so permanent denials are reported first.
  const gatesLast = matches.applying.toSorted((a, b) => Number(isGateRule(a.rule)) - Number(isGateRule(b.rule)));

  for (const { rule } of gatesLast) {
    if (rule.effect.kind !== "deny" || !countsAnywhere(rule, matches)) continue;
    if (isGateRule(rule))
      return {
        kind: "deny",
        code: "gate-closed",
        rule: rule.name,
        reason: formatGateReason(rule, question),
        ...shared,
      };

    const reason = `${rule.effect.reason}${formatHealthDenial(rule.match, question)}${formatUncertainDenial(rule, question)}`;
    const deciding = [rule, ...replacersOf(rule, matches)];
    return { kind: "deny", code: "denied-by-policy", rule: rule.name, reason, ...denialFields(facts, deciding) };
  }
  return null;
}

function checkEachPlaceAllowed(facts: Facts): Decision | null {
  const { policy, question, origin } = facts;
  const { applying, ofVerb, ofOrigin, inForce } = facts.matches;
  if (origin !== undefined && !question.needsRule) return null;

  // A rule that spells out the origin takes the place of a rule for `apply`, and only of that.
  const ownInForce = origin === undefined ? inForce : rulesInForce(applying, ofVerb, inForce.length);
  const named = question.verb === "apply" ? ofOrigin : [];
  const uncovered = findUncoveredPlace(applying, ownInForce, named);
  if (uncovered < 0) return null;

  const allowing = applying
    .filter(({ rule, matched }) => rule.effect.kind !== "deny" && matched.possibly.has(uncovered))
    .map(({ rule }) => rule);
  const denial = noRuleDenial(applying, question, uncovered, findRunsText(policy, question.verb));
  return { ...denial, ...denialFields(facts, allowing) };
}

function checkWithinLimits(facts: Facts): Decision | null {
  for (const [rule, { exceeded }] of facts.matches.limitChecks) {
    if (exceeded === null) continue;
    const deciding = [rule, ...replacersOf(rule, facts.matches)];
    return { kind: "deny", code: "over-limit", rule: rule.name, reason: exceeded, ...denialFields(facts, deciding) };
  }
  return null;
}

function checkNotFrozen(facts: Facts, freeze: Freeze | undefined): Decision | null {
  if (freeze === undefined) return null;

  const denial: Denial = { kind: "deny", code: "frozen", rule: freeze.name, reason: freeze.reason };
  const fields = denialFields(facts, [freeze]);
  return freeze.isManual ? { ...denial, isManualFreeze: true, ...fields } : { ...denial, ...fields };
}

/** Nothing denies the question, so the rules in force say which approvals it needs. */
function decideApprovals({ policy, question, origin, matches, shared }: Facts): Decision {
  const counting = matches.applying.map(({ rule }) => rule).filter((rule) => countsAnywhere(rule, matches));
  const isOpen = policy.workspaceApprovesChange === true && question.verb === "policy apply";
  const deciding = isOpen ? counting.map(openToWorkspace) : counting;
  const requirement = combinedRequirement(deciding);
  if (requirement === null && origin === undefined && alwaysNeedApproval.has(question.verb))
    return { kind: "deny", code: "denied-by-policy", rule: "", reason: formatNeedsApproval(question.verb), ...shared };

  if (requirement === null || onlyExplainsRules(question.verb))
    return { kind: "allow", rules: deciding.map((rule) => rule.name), ...shared };

  const approvalRules = deciding.filter((rule) => rule.effect.kind === "approvals").map((rule) => rule.name);
  if (question.verbKind !== "change") return { ...cannotWaitDenial(question, approvalRules), ...shared };

  const lacking = policy.groups.length === 0 ? deciding.find(hasDefaultApprovers) : undefined;
  if (lacking !== undefined)
    return { kind: "deny", code: "denied-by-policy", rule: lacking.name, reason: noGroupsReason, ...shared };
  return { kind: "approvals", rules: approvalRules, requirement, ...shared };
}

const noGroupsReason = `Only members of the policy's groups can approve this, and it has none. An admin can add a group, or write “from: ${wholeWorkspace}”.`;

/** Marks a denial that fresh groups might change. */
function denialFields(
  { question, shared }: Facts,
  deciding: readonly Pick<Rule, "match">[],
): Facts["shared"] & { readonly needsFreshGroups?: true } {
  const needsFreshGroups = deciding.some(({ match }) => dependsOnExpiredGroups(match, question.who));
  return needsFreshGroups ? { ...shared, needsFreshGroups } : shared;
}

/** Reads and immediate verbs cannot wait for votes, and running them without votes would ignore the rule. */
function cannotWaitDenial({ verb, verbKind }: Question, approvalRules: readonly string[]): Denial {
  const [rule = ""] = approvalRules;
  const rulesText = approvalRules.length === 1 ? `rule “${rule}” asks` : `rules “${approvalRules.join("” and “")}” ask`;
  const behaviour = verbKind === "read" ? "only reads" : "runs at once";
  const reason = `“${verb}” ${behaviour}, so it can't wait for the approvals that ${rulesText} for. An admin can add “actions: change” to ${approvalRules.length === 1 ? "that rule" : "those rules"}, and a rule that allows or denies “${verb}”.`;
  return { kind: "deny", code: "cannot-wait", rule, reason };
}

function formatNeedsApproval(verb: string): string {
  return `“${verb}” always needs an approval, and the matching rules ask for none. An admin must add a rule that asks for one.`;
}
