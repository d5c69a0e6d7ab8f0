// Explains a plan's state to a model, and says what it should do next.
import type { PlanView } from "../../../core/ports/agents.ts";
import type { RequestState } from "../../../core/records/request-states.ts";

const waitAdvice =
  "Nothing has changed yet. People approve in Slack; you can't. Call get_plan with wait_seconds to wait.";
const runAdvice = "Call get_plan with wait_seconds for the result.";
const unsureAdvice = "Tell your user, and read the current state before you propose anything else.";

const meanings: Readonly<Record<RequestState, string>> = {
  planned: waitAdvice,
  pending: waitAdvice,
  approved: `It is approved and has not started yet. ${runAdvice}`,
  executing: `It is running. ${runAdvice}`,
  verifying: `It was applied, and the result is being read back. ${runAdvice}`,
  done: "It was applied, and the result was read back as planned.",
  failed: `It failed, and parts of it may have been applied. ${unsureAdvice}`,
  unconfirmed: `It was applied, but the result could not be confirmed. ${unsureAdvice}`,
  unknown: `It was interrupted, and a person must check what was applied. ${unsureAdvice}`,
  superseded: `A later change took over before its result was confirmed. ${unsureAdvice}`,
  denied: "It was denied and did not run. Tell your user, and don't propose it again.",
  expired: "It expired and did not run. Ask your user before you propose it again.",
  cancelled: "It was withdrawn or cancelled.",
};

const stagesNote = "This plan is only the first part of your command: the rest becomes a plan of its own afterwards.";

const uncomparedNote =
  "This is the earlier plan of your idempotency key, whose manifest is no longer kept. " +
  "If you sent another manifest now, nothing of it was planned or applied: propose it with a new key.";

export function explainPlan(plan: PlanView): string {
  return plan.isUncompared === true
    ? `${uncomparedNote} Of the earlier plan: ${explainState(plan)}`
    : explainState(plan);
}

function explainState(plan: PlanView): string {
  const { state, reach, isOver } = plan;
  if (state === "done") return explainDone(plan);
  return reach === "first-part" && !isOver ? `${meanings[state]} ${stagesNote}` : meanings[state];
}

function explainDone({ reach, nextPlan, isOver, isAlreadyDone }: PlanView): string {
  if (isAlreadyDone === true) return "Its goal was already reached, so this plan changed nothing.";
  if (reach === "whole") return meanings.done;
  if (reach === "answer") return "The call was answered. What it changed was not read back.";
  if (reach === "schedule")
    return "The schedule is set. Its runs come at its times, and this plan does not tell of them.";
  const part = "Only the first part of your command has run.";
  if (nextPlan !== null)
    return `${part} The rest is the plan ${nextPlan}, which needs its own approvals. Call get_plan for it.`;
  if (!isOver) return `${part} The rest is being planned. ${runAdvice}`;
  return `${part} The rest could not be requested: the card's thread in Slack says why. ${unsureAdvice}`;
}
