// The policy engine: decides a question as allow, deny or approvals, with a tree of reasons.

import type { Because, Decision, Freeze, Policy, Question, Rule } from "../../core/policy/policy.ts";
import { drillVerb } from "../../core/records/drill.ts";
import { isInWindow } from "../../core/records/freezes.ts";
import { statementVerb } from "../../core/records/statement.ts";
import { isInForce } from "../freezes/freeze.ts";
import { withBreakGlass } from "./break-glass-decision.ts";
import { withAffected } from "./decide-affected.ts";
import { dependsOnExpiredGroups } from "./expired-groups.ts";
import { decideForAgent } from "./for-agents.ts";
import { impliedQuestions, ruleAppliesTo, withIntent } from "./implied.ts";
import { withIncidentPowers } from "./incident-powers.ts";
import { spellsOut } from "./like-apply.ts";
import { checkLimits, type LimitCheck } from "./limits.ts";
import { type MatchResult, matchQuestion } from "./match.ts";
import { asAgentAndPerson } from "./match-agent.ts";
import { formatGateReason, isGateRule } from "./match-gate.ts";
import { formatHealthDenial } from "./match-health.ts";
import { matchRule } from "./match-rule.ts";
import { asReachableKinds, asSeenByFreeze } from "./match-sql.ts";
import { formatUncertainDenial, type MatchedRule, noRuleDenial } from "./no-rule.ts";
import { replacesRule } from "./replaces.ts";
import { findRunsText, findTextBar, readsOfFreeText, withAnyName } from "./runs-text.ts";
import { mergeDecisionPart, mergeStepDecision, stepQuestions } from "./steps.ts";
import { stricterDecision } from "./stricter-decision.ts";
import { combinedRequirement } from "./strictest.ts";

/** Every member may see help, their own identity and output, and sign in and out. Otherwise nobody could link an account. */
const selfVerbs: ReadonlySet<string> = new Set(["help", "login", "logout", "whoami", "output"]);

export function isSelfServiceVerb(verb: string): boolean {
  return selfVerbs.has(verb);
}

/** A rule that allows all immediate verbs (`actions: own`) does not allow these. */
const nameOnlyVerbs: ReadonlySet<string> = new Set(["unlink"]);

/** The rules that apply to a verb. A verb that takes something from others is allowed only by a rule that names it. */
export function rulesFor({ rules }: Policy, verb: string): readonly Rule[] {
  // Not even `verbs: "*"` allows a drill. The other rules still apply to the change that its fault makes.
  if (verb === drillVerb)
    return rules.filter(
      ({ effect, match }) => effect.kind === "deny" || match.verbs.some((v) => v.startsWith("drill")),
    );
  // A watch posts to a channel for months. No wildcard of an older policy was written with that in mind.
  if (verb === "watch")
    return rules.filter(({ effect, match }) => effect.kind === "deny" || match.verbs.some((v) => /^watch\*?$/.test(v)));
  // These rules are asked only about agents.
  if (verb === "output")
    return rules.filter(({ effect, match }) => effect.kind === "deny" || match.verbs.includes(verb));
  if (!nameOnlyVerbs.has(verb)) return rules;
  return rules.filter(({ effect, match }) => effect.kind === "deny" || match.verbs.length > 0);
}

/**
 * Each place is decided by all rules that match it, and the strictest result wins. So a manifest cannot avoid a rule by
 * adding an object elsewhere, and one place that no rule certainly allows denies the whole. The order of rules never
 * matters.
 */
export function decidePolicy(policy: Policy, question: Question): Decision {
  if (question.who.agent !== undefined)
    return decideForAgent(policy, question, (q, step) =>
      decideOne(step?.at === undefined ? policy : { ...policy, freezes: [] }, q),
    );
  return withIncidentPowers(policy, question, (q) => decideWithSteps(policy, q));
}

function decideWithSteps(policy: Policy, question: Question): Decision {
  if (question.steps === undefined) return decideOne(policy, question);
  const unfrozen = { ...policy, freezes: [] };
  return stepQuestions(question).reduce(
    (combined, step) => {
      const decision = decideOne(step.at === undefined ? policy : unfrozen, step);
      if (step.sideEffect !== undefined)
        return mergeDecisionPart(combined, decision, `${step.sideEffect}, which counts as “${step.verb}”. `);
      const isSamePlan = step.step === step.verb && step.typed === question.typed && step.typed !== undefined;
      return isSamePlan
        ? mergeDecisionPart(combined, decision, formatCountsAs(question, step))
        : mergeStepDecision(combined, decision, step.step);
    },
    decideOne(policy, question),
  );
}

function decideOne(policy: Policy, question: Question): Decision {
  const decision = decideWithBreakGlass(policy, question);
  const { cataloguedRisks: catalogued = [] } = question;
  if (catalogued.length === 0) return decision;
  // The risk catalogue grows. A newly known risk must not match a more lenient rule, or one that replaces a stricter
  // one.
  const risks = question.risks.filter((risk) => !catalogued.includes(risk));
  return stricterDecision(decision, decideWithBreakGlass(policy, { ...question, risks }));
}

function decideWithBreakGlass(policy: Policy, question: Question): Decision {
  if (question.verb !== "breakglass") return decideWithImplied(policy, question);
  // The rules say who may use the verb; the section says for which requests.
  const decision = decideByRules(policy, { ...question, places: [], risks: [] });
  return withBreakGlass(policy.breakGlass, question, decision);
}

function decideWithImplied(policy: Policy, question: Question): Decision {
  const reason = findTextBar(policy, question);
  if (reason !== null)
    return { kind: "deny", code: "denied-by-policy", rule: "", reason, because: [], policy: policy.digest };
  const combined = withDeniedReads(policy, question, decideWithAffected(policy, withIntent(policy, question)));
  return impliedQuestions(policy, question).reduce((combined, part) => {
    if (combined.kind === "deny" || !(part.needsRule || isRestricted(policy, part))) return combined;
    const prefix = formatCountsAs(question, part);
    return mergeDecisionPart(combined, decideWithAffected(policy, part, question), prefix);
  }, combined);
}

function decideWithAffected(policy: Policy, question: Question, origin?: Question): Decision {
  const own = decideByRules(policy, question, origin);
  return withAffected(policy, question, own, (unlimited, part) => decideByRules(unlimited, part, origin ?? question));
}

/** What a person is denied they must not get through free text or other SQL, unless a rule for that text replaces the denial. */
function withDeniedReads(policy: Policy, question: Question, decision: Decision): Decision {
  if (decision.kind === "deny") return decision;
  const kinds = asReachableKinds(question);
  const reads = [...readsOfFreeText(policy, question), ...kinds];
  if (reads.length === 0) return decision;
  const permitting = policy.rules
    .filter(({ name }) => decision.because.some(({ rule, holds }) => holds && rule === name))
    .filter((rule) => matchRule(rule, policy, question).surely.size === question.places.length);
  const rules = policy.rules.filter(({ name }) => !permitting.some((rule) => replacesRule(rule, name)));
  // An exception for a few rows of one kind is none for another kind, whose rows its limit does not count.
  const rulesOf = ({ places: [first] }: Question) =>
    question.places.some(({ sql }) => sql?.kind === first?.sql?.kind) ? rules : rules.filter((r) => !r.limits?.rows);
  const denial = reads
    .map((read) => decideByRules({ ...policy, rules: rulesOf(read) }, read, read))
    .find((part) => part.kind === "deny" && part.code === "denied-by-policy");
  const prefix = kinds.length > 0 ? "This SQL could do what a rule denies. " : "It could read logs and Secrets. ";
  return denial === undefined ? decision : mergeDecisionPart(decision, denial, prefix);
}

function formatCountsAs({ verb }: Question, part: Question): string {
  return part.verb === verb ? "" : `“${verb}” counts as “${part.verb}” here. `;
}

function isRestricted(policy: Policy, part: Question): boolean {
  const restricting = policy.rules.filter(({ effect, limits }) => effect.kind !== "allow" || limits !== undefined);
  return [...restricting, ...policy.freezes].some(({ match }) => ruleAppliesTo(match, part));
}

/** If `origin` is given, it implies the question. Then the origin's replacements apply, and only `needsRule` needs a rule. */
function decideByRules(policy: Policy, question: Question, origin?: Question): Decision {
  const isForAgent = question.verb === "output" && question.who.agent !== undefined;
  if (isSelfServiceVerb(question.verb) && !isForAgent)
    return { kind: "allow", rules: [], because: [], policy: policy.digest };
  const freeze = findFreeze(policy, [question]);
  const all = rulesFor(policy, question.verb)
    .filter((rule) => rule.replaces !== null || ruleAppliesTo(rule.match, question))
    .map((rule) => ({ rule, matched: matchRule(rule, policy, question) }));
  const matchedRules = all.filter(({ rule }) => ruleAppliesTo(rule.match, question));
  const ofOrigin = origin === undefined ? [] : originRules(policy, origin, question);
  const replacing = [...all, ...ofOrigin];
  const inForce = rulesInForce(matchedRules, replacing, Math.max(question.places.length, 1));
  const limitChecks = new Map(
    matchedRules.map(({ rule }) => [rule, checkLimits(rule, rulePlaces(rule, inForce, question))]),
  );
  const because = [
    ...policy.freezes.filter((candidate) => candidate === freeze).map(freezeNode),
    ...matchedRules.map((entry) => ruleNode(entry, inForce, limitChecks.get(entry.rule))),
  ];
  const shared = { because, policy: policy.digest };
  const sharedFieldsFor = (...deciding: readonly Pick<Rule, "match">[]) =>
    deciding.some(({ match }) => dependsOnExpiredGroups(match, question.who))
      ? { ...shared, needsFreshGroups: true as const }
      : shared;
  const replacersOf = ({ name }: Rule): readonly Rule[] =>
    replacing.flatMap(({ rule, matched }) => (replacesRule(rule, name) && matched.possibly.size > 0 ? [rule] : []));
  // A gate opens by itself, so permanent denials are reported first.
  for (const { rule } of matchedRules.toSorted((a, b) => Number(isGateRule(a.rule)) - Number(isGateRule(b.rule)))) {
    if (rule.effect.kind === "deny" && inForce.some((rules) => rules.has(rule))) {
      if (isGateRule(rule))
        return {
          kind: "deny",
          code: "gate-closed",
          rule: rule.name,
          reason: formatGateReason(rule, question),
          ...shared,
        };
      const reason = `${rule.effect.reason}${formatHealthDenial(rule.match, question)}${formatUncertainDenial(rule, question)}`;
      return {
        kind: "deny",
        code: "denied-by-policy",
        rule: rule.name,
        reason,
        ...sharedFieldsFor(rule, ...replacersOf(rule)),
      };
    }
  }
  // A rule that spells out the origin takes the place of a rule for `apply`, and only of that.
  const ownInForce = origin && question.needsRule ? rulesInForce(matchedRules, all, inForce.length) : inForce;
  const named = question.verb === "apply" ? ofOrigin : [];
  const uncovered = !origin || question.needsRule ? findUncoveredPlace(matchedRules, ownInForce, named) : -1;
  if (uncovered >= 0) {
    const allowing = matchedRules.filter(
      ({ rule, matched }) => rule.effect.kind !== "deny" && matched.possibly.has(uncovered),
    );
    return {
      ...noRuleDenial(matchedRules, question, uncovered, findRunsText(policy, question.verb)),
      ...sharedFieldsFor(...allowing.map(({ rule }) => rule)),
    };
  }
  for (const [rule, { exceeded }] of limitChecks)
    if (exceeded !== null)
      return {
        kind: "deny",
        code: "over-limit",
        rule: rule.name,
        reason: exceeded,
        ...sharedFieldsFor(rule, ...replacersOf(rule)),
      };
  if (freeze !== undefined)
    return {
      kind: "deny",
      code: "frozen",
      rule: freeze.name,
      reason: freeze.reason,
      ...(freeze.isManual && { isManualFreeze: true }),
      ...sharedFieldsFor(freeze),
    };
  const deciding = matchedRules.filter(({ rule }) => inForce.some((rules) => rules.has(rule))).map(({ rule }) => rule);
  const requirement = combinedRequirement(deciding);
  if (requirement === null && origin === undefined && alwaysNeedApproval.has(question.verb))
    return { kind: "deny", code: "denied-by-policy", rule: "", reason: formatNeedsApproval(question.verb), ...shared };
  if (requirement === null) return { kind: "allow", rules: deciding.map((rule) => rule.name), ...shared };
  const approvalRules = deciding.filter((rule) => rule.effect.kind === "approvals").map((rule) => rule.name);
  if (onlyExplainsRules(question.verb)) return { kind: "allow", rules: deciding.map((rule) => rule.name), ...shared };
  if (question.verbKind !== "change") return { ...cannotWaitDenial(question, approvalRules), ...shared };
  return { kind: "approvals", rules: approvalRules, requirement, ...shared };
}

/** This lets a rule for `drain` replace one about `delete`, but only by naming it. `set env` must be spelled out too. */
function originRules(policy: Policy, origin: Question, part: Question): readonly MatchedRule[] {
  const { verb, args, typed = verb } = origin;
  // Under the same verb the part has its own arguments, so a rule that the typed arguments relax must still apply to it.
  if (verb === part.verb) return [];
  return rulesFor(policy, verb)
    .filter(({ replaces, match }) => (policy.verbs[verb]?.isLikeApply ? spellsOut(match, verb) : replaces !== null))
    .map((rule) => ({ rule, matched: matchRule(rule, policy, { ...part, verb, args, typed }) }));
}

/** The verb only shows what a rule would require, not what the rule protects. So a rule with approvals allows it. */
export function onlyExplainsRules(verb: string): boolean {
  return verb === "can-i";
}

/**
 * Verbs that always need an approval. A policy change could allow its author anything, and a schedule acts for months.
 */
const alwaysNeedApproval: ReadonlySet<string> = new Set([
  "policy apply",
  "schedule",
  "window open",
  "access review start",
  statementVerb,
]);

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

/** The first freeze that blocks one of the questions. A freeze of a named text also blocks free text. */
export function findFreeze(policy: Policy, questions: readonly Question[]): Freeze | undefined {
  return policy.freezes.find((freeze) =>
    questions
      .map((one) => (freeze.narrow === undefined ? one : { ...one, places: freeze.narrow(one.places) }))
      .flatMap((one) => asSeenByFreeze(freeze.match, one))
      .some((one) => freezeBlocks({ ...freeze, match: withAnyName(policy, freeze.match, one) }, one)),
  );
}

/** Whether a freeze blocks this question now. Only cluster changes are frozen, not the bot's own settings, such as halt. */
export function freezeBlocks(freeze: Freeze, question: Question): boolean {
  if (question.verbKind !== "change" || question.dryRun || question.places.length === 0) return false;
  if (!isInForce(freeze.window, question.now) || !ruleAppliesTo(freeze.match, question)) return false;
  const { except } = freeze;
  return asAgentAndPerson(question).some((q) => {
    const { places } = matchQuestion(freeze.name, freeze.match, "denies", q);
    if (except === undefined) return places.size > 0;
    return question.places.some((place, index) => places.has(index) && !isInWindow(except, place));
  });
}

type Denial = Pick<Extract<Decision, { kind: "deny" }>, "kind" | "code" | "rule" | "reason">;

/**
 * For each place, the rules that match and are not replaced by a rule that certainly matches and counts there. In a cycle
 * of replacements, which loading rejects, no rule counts.
 */
function rulesInForce(
  matchedRules: readonly MatchedRule[],
  replacing: readonly MatchedRule[],
  places: number,
): readonly ReadonlySet<Rule>[] {
  return Array.from({ length: places }, (_, place) => {
    const certainRules = replacing.filter(({ matched }) => matched.surely.has(place)).map(({ rule }) => rule);
    // A rule that matches a Rollout only as a Deployment keeps its exceptions for Deployments.
    const applies = ({ rule, matched }: MatchedRule): boolean => {
      const asDeployment = matched.onlyAsDeployment?.has(place) === true;
      const deploymentRules = asDeployment ? replacing.filter((r) => r.matched.ofDeployments?.surely.has(place)) : [];
      return isUnreplaced(
        rule,
        asDeployment ? [...certainRules, ...deploymentRules.map((r) => r.rule)] : certainRules,
        new Set(),
      );
    };
    return new Set(matchedRules.filter((r) => r.matched.places.has(place) && applies(r)).map(({ rule }) => rule));
  });
}

function isUnreplaced(rule: Rule, certainRules: readonly Rule[], seen: ReadonlySet<Rule>): boolean {
  if (seen.has(rule)) return false;
  const visited = new Set([...seen, rule]);
  return !certainRules.some(
    (other) => replacesRule(other, rule.name) && other !== rule && isUnreplaced(other, certainRules, visited),
  );
}

/** The first place that no rule certainly allows, or -1. A rule that only may match adds demands but allows nothing. */
function findUncoveredPlace(
  matchedRules: readonly MatchedRule[],
  inForce: readonly ReadonlySet<Rule>[],
  named: readonly MatchedRule[],
): number {
  return inForce.findIndex((rules, place) =>
    [...matchedRules.filter(({ rule }) => rules.has(rule)), ...named].every(
      ({ rule, matched }) => rule.effect.kind === "deny" || !matched.surely.has(place),
    ),
  );
}

function rulePlaces(rule: Rule, inForce: readonly ReadonlySet<Rule>[], question: Question) {
  return question.places.filter((_, place) => inForce[place]?.has(rule) === true);
}

function ruleNode(
  { rule, matched }: MatchedRule,
  inForce: readonly ReadonlySet<Rule>[],
  measured?: LimitCheck,
): Because {
  const stands = inForce.some((rules) => rules.has(rule));
  const reasons = [...matched.because, ...(measured?.because ?? [])];
  return {
    rule: rule.name,
    message: formatRuleStatus(rule, matched, { stands, measured }),
    holds: stands,
    of: reasons,
  };
}

function formatRuleStatus(
  rule: Rule,
  matched: MatchResult,
  { stands, measured }: { readonly stands: boolean; readonly measured: LimitCheck | undefined },
): string {
  if (matched.places.size === 0)
    return matched.ifLinked.size > 0 ? "matches only people who are signed in" : "does not match";
  if (!stands) return "matches, but is replaced";
  if (measured !== undefined && measured.exceeded !== null) return `matches, but denies: ${measured.exceeded}`;
  if (rule.effect.kind === "approvals" && matched.surely.size === 0)
    return "may match: asks for approvals, lets nothing";
  if (rule.effect.kind === "allow" && matched.surely.size === 0)
    return "may match: its limits hold, but it allows nothing";
  return effectLabels[rule.effect.kind];
}

function freezeNode(freeze: Freeze): Because {
  return { rule: freeze.name, message: `freezes changes now: ${freeze.reason}`, holds: true, of: [] };
}

const effectLabels = {
  allow: "matches and allows",
  deny: "matches and denies",
  approvals: "matches and asks for approvals",
} as const;
