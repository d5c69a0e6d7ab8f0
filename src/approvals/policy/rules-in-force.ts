// Matches the rules against a question, and finds those that count at each of its places.

import type { Policy, Question, Rule } from "../../core/policy/policy.ts";
import { ruleAppliesTo } from "./implied.ts";
import { spellsOut } from "./like-apply.ts";
import { checkLimits, type LimitCheck } from "./limits.ts";
import type { MatchResult } from "./match.ts";
import { matchRule } from "./match-rule.ts";
import { dropsOwnFinalizers, isAboutFinalizers, listsRisk } from "./named-risks.ts";
import { replacesRule } from "./replaces.ts";
import { rulesFor } from "./special-verbs.ts";

export interface MatchedRule {
  readonly rule: Rule;
  readonly matched: MatchResult;
}

export interface Matches {
  /** The rules that apply to the question. */
  readonly applying: readonly MatchedRule[];
  /** Those, and the verb's other rules that replace one. */
  readonly ofVerb: readonly MatchedRule[];
  /** The rules of the verb that implies the question. */
  readonly ofOrigin: readonly MatchedRule[];
  /** One set for each place. */
  readonly inForce: readonly ReadonlySet<Rule>[];
  readonly limitChecks: ReadonlyMap<Rule, LimitCheck>;
}

export function matchRules(policy: Policy, question: Question, origin: Question | undefined): Matches {
  const ofVerb = rulesFor(policy, question.verb)
    .filter((rule) => rule.replaces !== null || ruleAppliesTo(rule.match, question))
    .map((rule) => ({ rule, matched: matchRule(rule, policy, question) }));
  const applying = ofVerb.filter(({ rule }) => ruleAppliesTo(rule.match, question));
  const ofOrigin = origin === undefined ? [] : originRules(policy, origin, question);

  const inForce = rulesInForceFor(question, applying, [...ofVerb, ...ofOrigin]);
  const limitChecks = new Map(
    applying.map(({ rule }) => [rule, checkLimits(rule, rulePlaces(rule, inForce, question))]),
  );
  return { applying, ofVerb, ofOrigin, inForce, limitChecks };
}

export const countsAnywhere = (rule: Rule, { inForce }: Matches): boolean => inForce.some((rules) => rules.has(rule));

/** The rules that would replace this one where they match. */
export function replacersOf({ name }: Rule, { ofVerb, ofOrigin }: Matches): readonly Rule[] {
  return [...ofVerb, ...ofOrigin]
    .filter(({ rule, matched }) => replacesRule(rule, name) && matched.possibly.size > 0)
    .map(({ rule }) => rule);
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

/** A rule that permits an own finalizer's removal without naming the risk replaces no rule about that risk. */
function rulesInForceFor(
  question: Question,
  matchedRules: readonly MatchedRule[],
  replacing: readonly MatchedRule[],
): readonly ReadonlySet<Rule>[] {
  const places = Math.max(question.places.length, 1);
  const inForce = rulesInForce(matchedRules, replacing, places);
  if (!dropsOwnFinalizers(question)) return inForce;

  const aboutRisk = matchedRules.filter(({ rule }) => isAboutFinalizers(rule));
  const namingRisk = replacing.filter(({ rule }) => listsRisk(rule.match, "finalizer-removal"));
  const kept = rulesInForce(aboutRisk, namingRisk, places);
  return inForce.map((rules, place) => new Set([...rules, ...(kept[place] ?? [])]));
}

/**
 * For each place, the rules that match and are not replaced by a rule that certainly matches and counts there. In a cycle
 * of replacements, which loading rejects, no rule counts.
 */
export function rulesInForce(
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
export function findUncoveredPlace(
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
