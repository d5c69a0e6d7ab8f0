// Matches a whole rule, with the conditions that depend on its effect or on other rules.

import type { Policy, Question, Rule } from "../../core/policy/policy.ts";
import type { Condition } from "./condition.ts";
import { type MatchResult, matchQuestion, withRollouts } from "./match.ts";
import { ciConditions } from "./match-ci.ts";
import { gateConditions } from "./match-gate.ts";
import { healthConditions } from "./match-health.ts";
import { incidentConditions, relaxesReplacedRule } from "./match-incident.ts";
import { findRunsText, findUnnamed, withAnyName, withPodsOfWorkload } from "./runs-text.ts";

const stances = { allow: "permits", deny: "denies", approvals: "restricts" } as const;

/** A rule that never matches surely permits nothing, and keeps its approvals. */
const permitsNothing: Condition = { description: "it permits nothing", holds: "open" };

export function matchRule(rule: Rule, policy: Policy, question: Question): MatchResult {
  const { rules } = policy;
  const denies = rule.effect.kind === "deny";
  const match = denies ? withAnyName(policy, rule.match, question) : rule.match;
  const unnamed = denies ? null : findUnnamed(policy, match, question);
  // A rule that lacks the word keeps its approvals and limits. One that only relaxes others in an incident has none to keep.
  const stance = unnamed !== null && rule.limits !== undefined ? "restricts" : stances[rule.effect.kind];
  const holds = unnamed !== null && match.incident !== undefined && relaxesReplacedRule(rule, rules) ? "no" : "open";
  const incidentsAt = incidentConditions(rule, rules, question);
  const own = matchQuestion(rule.name, match, stance, question, (place) => [
    ...(unnamed === null ? [] : [{ description: `only a rule with “${unnamed}” permits it`, holds } as const]),
    ...(rule.onlyRestricts ? [permitsNothing] : []),
    ...incidentsAt(place),
    ...ciConditions(rule.match, question),
    ...gateConditions(rule.match, question),
    ...healthConditions(rule.match, question),
  ]);
  const matched = !denies && findRunsText(policy, question.verb) ? withPodsOfWorkload(own, question) : own;
  return rule.limits === undefined ? matched : withRollouts(rule.name, matched);
}
