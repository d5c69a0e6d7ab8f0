// Goes on after the changes that could be sent: verifies the result, waits for what the rest needs, or ends the request.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { ApplyOutcome, ExecutionContext } from "../handling.ts";
import { applyChanges } from "./apply-changes.ts";
import { awaitResults } from "./await-results.ts";
import { holdRequest } from "./hold.ts";
import { checkNotStopped } from "./may-write.ts";
import { transition } from "./transition.ts";
import { eventsAfterLastWrite, handOver, startVerification, startWatching } from "./verify.ts";

/** If everything is written, starts watching the result. Otherwise ends the request with what is known per object. */
export async function finishExecution(
  execution: ExecutionContext,
  request: Request,
  end: { readonly holder: Holder; readonly carried: ApplyOutcome },
): Promise<void> {
  const { deps } = execution;
  const { holder, carried } = end;
  if (carried.kind === "lost") {
    deps.log.warn("execution was taken over", { request: request.id, says: carried.message });
    return;
  }
  if (carried.kind === "left") return handOver(deps, request, holder);
  if (carried.kind === "held") return holdRequest(deps, request.id, { holder, held: carried });
  if (carried.kind === "waits") return continueLater(execution, carried.request, { holder, index: carried.index });
  if (carried.kind === "stopped") {
    await transition(deps, request.id, {
      kind: "ended",
      ...holder,
      outcome: carried.outcome,
      message: carried.message,
    });
    return;
  }
  if (carried.request.state === "verifying") return startVerification(execution, carried.request, holder);
  const [event, ...followedBy] = eventsAfterLastWrite(holder);
  const written = await transition(deps, request.id, event, { followedBy });
  if (isRefusal(written)) {
    deps.log.error("written but not recorded as such", { request: request.id, says: written.message });
    return;
  }
  startVerification(execution, written, holder);
}

/** A migration may take an hour, so the wait takes no place among the jobs. */
function continueLater(
  execution: ExecutionContext,
  request: Request,
  { holder, index }: { readonly holder: Holder; readonly index: number },
): void {
  startWatching(execution, request, async (signal) => {
    const waited = await awaitResults(execution, { request, holder, signal }, index);
    if (waited.kind !== "ready") return finishExecution(execution, request, { holder, carried: waited });

    const carried = await applyChanges(waited.execution, waited.request, {
      holder,
      awaited: index,
      mustLeave: () => signal.aborted,
      maySend: (now) => checkNotStopped(execution.deps, now),
    });
    await finishExecution(waited.execution, waited.request, { holder, carried });
  });
}
