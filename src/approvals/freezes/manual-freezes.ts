// Turns the freezes that people set into those of the policy, so the same code decides them and the configured ones.
// One person can set such a freeze, so it ends by itself. It stores a calendar's days and not its name, so that editing
// the calendar does not move it.

import type { Match } from "../../core/policy/match.ts";
import type { Freeze, Policy, Question } from "../../core/policy/policy.ts";
import type { StoredFreeze } from "../../core/records/freezes.ts";
import { formatWindowScope } from "../../core/records/freezes.ts";
import { withoutCataloguedRisks } from "../policy/catalogued-risks.ts";
import { findFreeze } from "../policy/find-freeze.ts";
import { expandQuestion } from "../policy/implied.ts";
import { stepQuestions } from "../policy/steps.ts";

export function asFreeze({ name, scope, from, until, reason, by, window }: StoredFreeze): Freeze {
  const match: Match = {
    verbKinds: [],
    groups: [],
    names: [],
    labels: {},
    risks: [],
    args: {},
    ...scope,
  };
  const end = `${new Date(until).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  return {
    name,
    match,
    isManual: true,
    window: { kind: "between", from, until },
    ...(window && { except: window.scope }),
    reason: `${window === undefined ? "" : `upgrade window for ${formatWindowScope(window.scope)}: `}${reason} (frozen by ${by.name}, until ${end})`,
  };
}

/** The first freeze that blocks this question now. A dry run is treated as a real change. */
export function findBlockingFreeze(policy: Policy, question: Question): Freeze | null {
  // Scheduled steps are checked against the freezes in force when they run.
  const steps = question.steps?.filter(({ at }) => at === undefined) ?? [];
  const real = { ...question, steps, dryRun: false };

  const earlier = [{ ...real, steps: [] }, ...stepQuestions(real)].flatMap((one) => withoutCataloguedRisks(one) ?? []);
  const questions = [real, ...earlier].flatMap((one) => expandQuestion(policy, one));
  return findFreeze(policy, questions) ?? null;
}
