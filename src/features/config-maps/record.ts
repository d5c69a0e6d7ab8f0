// Stores a restart with its audit record, in one transaction.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { requestDetailsHint } from "../../approvals/lifecycle/messages.ts";
import type { RequestId } from "../../core/ids.ts";
import type { SentRestart } from "../../core/records/config-users.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { requestEvent } from "../../dispatch/api/audit.ts";
import { checkNotHalted } from "../../dispatch/api/policy.ts";
import { writeEffects } from "../../dispatch/api/requests.ts";
import type { Deps } from "../../dispatch/deps.ts";

export interface HeldRequest {
  readonly deps: Deps;
  readonly id: RequestId;
  readonly holder: Holder;
}

interface Entry {
  readonly restart?: SentRestart;
  readonly event?: {
    readonly code: "write.intended" | "write.done" | "write.failed";
    readonly object: string;
    readonly says: string;
    readonly known?: "not-written" | "unknown";
  };
  /** What the card says that the request waits for. */
  readonly says?: string;
}

/**
 * Only the replica that watches the request may record. An intent also needs a valid lease, no halt, and the workload's
 * lock, which the next entry frees.
 */
export async function record({ deps, id, holder }: HeldRequest, entry: Entry): Promise<Request | Refusal> {
  const { restart, event, says = "" } = entry;
  const recorded = await deps.store.transact(async (tx): Promise<Request | Refusal> => {
    const request = await tx.requests.get(id);
    const execution = request?.execution;
    const isIntent = event?.code === "write.intended";
    const isHeld = execution?.runner === holder.runner && execution.fence === holder.fence;
    // A request also waits for its restarts between two of its own writes. It holds no other lock then.
    const isRunning = request?.state === "verifying" || request?.state === "executing";
    if (!isRunning || !isHeld || (isIntent && deps.clock.now() >= execution.leaseUntil))
      return refuse("request-over", `This replica no longer runs ${id}.`, requestDetailsHint({ id }));
    const halt = isIntent ? await checkNotHalted(tx, request.requester) : null;
    if (halt !== null) return halt;
    if (!isIntent) await tx.locks.free(id);
    else if ((await tx.locks.take([event.object], id)) !== null)
      return refuse("target-locked", `Another request is changing ${event.object}.`, "");
    const others = (execution.restarts ?? []).filter(({ object }) => object !== restart?.object);
    const restarts = restart === undefined ? others : [...others, restart];
    const next = { ...request, execution: { ...execution, restarts }, says, revision: request.revision + 1 };
    if (!(await tx.requests.replace(next, request.revision)))
      throw new Error(`request ${id} changed within its own transaction`);
    const audited = event ? [{ kind: "audit", event: buildEvent(next, holder, event) } as const] : [];
    await writeEffects(deps, tx, next, says === request.says ? audited : [...audited, { kind: "card" }]);
    return next;
  });
  deps.nudge();
  return recorded;
}

/** A restart is none of the plan's changes, and has the index of the first. */
function buildEvent(request: Request, { fence }: Holder, { code, ...rest }: NonNullable<Entry["event"]>) {
  const outcome = rest.known === undefined ? "ok" : rest.known === "unknown" ? "failed" : "refused";
  const details = { index: 0, fence, ...rest };
  return requestEvent(code, request, { actor: null, channel: request.card.channelId, outcome, details });
}
