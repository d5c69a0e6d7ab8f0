// Checks a policy's break-glass section: its groups exist and its review can be completed.
import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Requirement } from "../../core/policy/policy.ts";
import { riskKinds } from "../../core/policy/risk.ts";
import { matchProblems } from "./match.ts";
import { needProblems } from "./need.ts";
import { slackOnlyProblems } from "./people.ts";
import { reasonProblems } from "./reason.ts";

const path = ["breakglass"] as const;

export function breakGlassProblems(facts: PolicyFacts): readonly PolicyProblem[] {
  const { breakGlass: rule, groups } = facts.policy;
  if (rule === undefined) return [];
  const { group, count, escalateTo } = rule.review;
  const reviewers = escalateTo === null ? [group] : [group, escalateTo];
  const known = groups.map((entry) => entry.name);
  const review: Requirement = {
    need: { kind: "votes", count, groups: reviewers },
    denyThreshold: 1,
    vetoGroups: [],
    expiresInMs: 0,
    startWithinMs: 0,
    tell: [],
    reasonToAsk: { kind: "optional" },
    reasonToApprove: { kind: "optional" },
  };
  return [
    ...rule.groups
      .filter((name) => !known.includes(name))
      .map((name) => ({ path: [...path, "groups"], message: `There is no group “${name}”`, actual: name, known })),
    ...slackOnlyProblems(rule, [...path, "groups"], groups),
    ...matchProblems(rule.match, [...path, "when"], facts),
    ...rule.exceptRisks
      .filter((name) => !Object.hasOwn(riskKinds, name))
      .map((name) => ({
        path: [...path, "exceptRisks"],
        message: `There is no risk fact “${name}”`,
        actual: name,
        known: Object.keys(riskKinds),
      })),
    ...reasonProblems(rule.reason, [...path, "reason"]),
    ...needProblems(review, [...path, "review"], { groups, requesters: [] }),
  ];
}
