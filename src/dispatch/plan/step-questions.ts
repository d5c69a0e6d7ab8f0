// Builds the policy questions for the steps of a runbook or a schedule, without duplicates.

import { typedWordQuestions } from "../../approvals/policy/implied.ts";
import { dropsOwnFinalizers } from "../../approvals/policy/named-risks.ts";
import { addTypedObjectQuestions } from "../../changes/implied-verbs.ts";
import { placesOfSteps } from "../../changes/runbook.ts";
import { undoTime } from "../../core/cron/undo-time.ts";
import { distinctBy } from "../../core/lists.ts";
import type { Place, StepQuestion } from "../../core/policy/policy.ts";
import type { ApprovedStep, RunbookChange } from "../../core/records/planned-runbook.ts";

export function stepQuestions(procedure: RunbookChange): readonly StepQuestion[] {
  const { runbook, repeat, steps } = procedure;
  const runbookArg = runbook === null ? {} : { runbook: runbook.name };
  const first = repeat?.times[0];
  const undoAt = repeat === null || first === undefined ? null : undoTime(repeat.timing, first);
  const atField = (at: number | undefined) => (at === undefined ? {} : { at });
  const all = steps.flatMap(({ asks, alsoAsks = [], role }): readonly StepQuestion[] => {
    if (asks === null) return [];
    return [asks, ...alsoAsks].map((question) => ({
      ...question,
      args: question.verbKind === "change" ? { ...question.args, ...runbookArg } : question.args,
      ...(question.implied && {
        implied: question.implied.map((part) => ({ ...part, args: { ...part.args, ...runbookArg } })),
      }),
      ...atField(role === "finally" ? (undoAt ?? first) : first),
    }));
  });
  // Rules about starting a runbook also apply to a schedule that starts it.
  if (runbook !== null) {
    const risks = [...new Set(all.flatMap((question) => question.risks))];
    const newRisks = [...new Set(all.flatMap((question) => question.newRisks ?? question.risks))];
    const scope = { args: runbookArg, places: placesOfSteps(steps), risks, newRisks };
    const start = { verb: "run runbook", args: runbookArg };
    const isShorthand = repeat !== null && !/\brun\s+runbook\s/i.test(repeat.command);
    const implied = [
      ...addTypedObjectQuestions([], start, typedPlaces(steps)),
      ...typedWordQuestions(isShorthand ? ["run"] : [], { ...start, places: scope.places }),
    ];
    all.push({
      step: "start",
      verb: start.verb,
      verbKind: "change",
      ...scope,
      ...finalizerFieldsOfSteps(all),
      ...(implied.length === 0 ? {} : { implied }),
      ...atField(first),
    });
  }
  return distinctBy(all, (question) => JSON.stringify({ ...question, step: "" }));
}

function finalizerFieldsOfSteps(steps: readonly StepQuestion[]): Pick<StepQuestion, "onlyOwnFinalizers"> {
  const removing = steps.filter(({ risks }) => risks.includes("finalizer-removal"));
  if (removing.length === 0) return {};
  return { onlyOwnFinalizers: removing.every(dropsOwnFinalizers) };
}

/** The objects that steps name and do not change. */
export function typedPlaces(steps: readonly ApprovedStep[]): readonly Place[] {
  return steps.flatMap(({ asks }) =>
    (asks?.implied ?? []).flatMap(({ verb, places }) => (verb === asks?.verb ? places : [])),
  );
}
