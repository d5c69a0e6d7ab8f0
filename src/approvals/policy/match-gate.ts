// Evaluates a rule's condition on a dataset's quality gate. An unknown gate restricts, and permits nothing.

import type { Match } from "../../core/policy/match.ts";
import type { Question, Rule } from "../../core/policy/policy.ts";
import { type Condition, makeCondition, yesOrNo } from "./condition.ts";
import { appliesToChange } from "./match-ci.ts";

const datasetVerbs = ["validate", "quarantine", "unquarantine"];

/** A closed gate must not block `halt`, nor the verbs that open it or make it safe, unless the rule names them. */
export function gateApplies(match: Match, question: Question): boolean {
  const verb = question.impliedBy ?? question.verb;
  return datasetVerbs.includes(verb) ? match.verbs.includes(verb) : appliesToChange(match, question);
}

export function gateConditions(match: Match, question: Question): readonly Condition[] {
  if (match.quality === undefined) return [];
  if (!gateApplies(match, question))
    return [{ description: `quality: does not count for ${question.verb}`, holds: "no" }];
  const { dataset, is } = match.quality;
  const result = question.gates?.[dataset];
  return [
    makeCondition(
      `quality ${dataset}`,
      result ?? "not known",
      [is],
      result === undefined ? "open" : yesOrNo(result === is),
    ),
  ];
}

/** Whether the rule denies only until a gate opens. */
export const isGateRule = ({ match }: Rule): boolean => match.quality?.is === "not-passed";

/** The reason of such a rule, and the state of its gate. */
export function formatGateReason({ match, effect }: Rule, { gates }: Question): string {
  const dataset = match.quality?.dataset ?? "";
  const state = gates?.[dataset] === undefined ? "could not be read" : "is closed";
  return `${effect.kind === "deny" ? effect.reason : ""} The gate of ${dataset} ${state}.`;
}
