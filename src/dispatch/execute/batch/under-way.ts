// Handles the calls of a batch that have no result, after a crash or when the request stops.

import type { Holder } from "../../../approvals/lifecycle/events.ts";
import { isInDoubt } from "../../../core/records/applied-progress.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { EarlyOutcome, ExecutionContext } from "../../handling.ts";
import { unknownOutcome } from "../in-doubt.ts";
import { checkNotHalted } from "../may-write.ts";
import { formatWrittenCount } from "../record-result.ts";
import { lostOrHalted, recordTogether, recordUnsent, stepEvent } from "../step.ts";
import { interruptedStep, resolveUnknownOutcome } from "../unknown-outcome.ts";
import { isWrittenInBatches } from "./find.ts";
import type { BatchTask } from "./judge.ts";

type Stopped = Extract<EarlyOutcome, { readonly kind: "stopped" }>;

/** They are looked up one by one. Until then none of them may count as being sent, or nobody could cancel. */
export function markInterrupted(
  execution: ExecutionContext,
  request: Request,
  holder: Holder,
): Promise<Request | Refusal> {
  const intended = listInDoubt(request, holder).filter(({ known }) => known?.state === "intended");
  return recordTogether(
    execution,
    request,
    intended.map((task) => stepEvent(task, interruptedStep)),
  );
}

/** Finds out what became of each, and sends none again. One that stays in doubt makes the request's outcome unknown. */
export async function settleBeforeStop(
  execution: ExecutionContext,
  stale: Request,
  { holder, stopped, sentBefore }: { readonly holder: Holder; readonly stopped: Stopped; readonly sentBefore: number },
): Promise<EarlyOutcome> {
  if (!isWrittenInBatches(stale.plan)) return stopped;
  const { store } = execution.deps;
  const request = (await store.requests.get(stale.id)) ?? stale;

  const doubted = listInDoubt(request, holder);
  for (const task of doubted) {
    // A look-up may write a fence.
    if ((await checkNotHalted(store, request.requester)) !== null) break;

    const looked = await lookUp(execution, request, { ...task, sentBefore });
    if (looked === "unreachable") break;
    if (looked !== "settled") return looked;
  }

  const settled = (await store.requests.get(stale.id)) ?? request;
  const [left] = listInDoubt(settled, holder);
  // An unknown outcome names the first change that was in doubt.
  const isOutdated = stopped.outcome === "unknown" && left?.index !== doubted[0]?.index;
  if (!isOutdated) return left === undefined ? stopped : { ...stopped, outcome: "unknown" };
  if (left !== undefined) return unknownOutcome(left.change, settled, "its call got no answer");

  const message = `${formatWrittenCount(settled)} Stopped: A call got no answer, and its outcome was found only later.`;
  return { kind: "stopped", outcome: "failed", message: message.trim() };
}

/** `settled`: all that can be known of it is recorded. */
async function lookUp(
  execution: ExecutionContext,
  request: Request,
  task: BatchTask,
): Promise<"settled" | "unreachable" | EarlyOutcome> {
  const resolved = await resolveUnknownOutcome(execution, request, task);
  if (resolved.kind === "lost") return resolved;
  if (resolved.kind === "held") return "unreachable";
  if (resolved.kind !== "not-done" || resolved.mayArrive === true) return "settled";

  const recorded = await recordUnsent(execution, request, task, "Its call did not land.");
  return isRefusal(recorded) ? lostOrHalted(recorded) : "settled";
}

function listInDoubt({ plan, execution }: Request, holder: Holder): readonly BatchTask[] {
  if (!isWrittenInBatches(plan)) return [];
  return (execution?.steps ?? []).filter(isInDoubt).flatMap((known) => {
    const change = plan.changes[known.index];
    return change?.kind === "object" ? [{ index: known.index, change, holder, known }] : [];
  });
}
