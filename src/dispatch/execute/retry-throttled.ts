// Retries a write that was turned away, under the lease and within fixed limits, where the request is not held for it.
// After a 401 the executor, not the adapter, repeats the call, because a halt or a freeze may begin during the renewal.
import { displayedObject } from "../../changes/hidden-change.ts";
import { ownWebhookWithinMs, type TurnedAway } from "../../core/ports/cluster-writes.ts";
import { isHeld } from "../../core/records/applied-progress.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { evictionWithinMs } from "../../kubernetes/drain.ts";
import type { ChangeStep, ExecutionContext } from "../handling.ts";
import type { MaySend } from "./context.ts";
import { leaseMs } from "./context.ts";
import { type Held, heldBy, heldByThrottling } from "./hold.ts";
import type { MustLeave } from "./shutdown.ts";
import { resumeBy } from "./still-allowed.ts";
import { isOutage } from "./transient.ts";
import { transition } from "./transition.ts";

/** If a server asks for longer or more waits, it has a problem that a person should know of. */
const maxRetryAfterMs = 60_000;
const maxRetries = 10;

type WaitResult =
  | { readonly kind: "again" }
  | { readonly kind: "left" }
  | Held
  | { readonly kind: "lost"; readonly message: string }
  /** The retries are used up, or something forbids the call by now. */
  | { readonly kind: "none"; readonly message: string };

/**
 * True for a disruption budget and for a renewed credential. Any other answer holds the request, if it could resume
 * afterwards. Long work such as a drain may outlast its approval, and one 429 must not end it then.
 */
export function isRetriedUnderLease(request: Request, { says, afterMs }: TurnedAway, now: number): boolean {
  if (says !== undefined || afterMs === 0) return true;
  // A fault that is being waited out already gets no time beyond the approval.
  return now + (isHeld(request) ? 0 : afterMs) >= resumeBy(request);
}

type WaitContext = ChangeStep<PreviewedChange> & { readonly maySend: MaySend; readonly mustLeave: MustLeave };

/** Keeps the retry state of one change. It waits under the lease, then checks again that the write is allowed. */
export function throttleRetriesFor(change: PreviewedChange): {
  readonly wait: (
    execution: ExecutionContext,
    request: Request,
    context: WaitContext,
    response: TurnedAway,
  ) => Promise<WaitResult>;
} {
  let retries = 0;
  let since: number | null = null;
  const isExhausted = (now: number, { afterMs, says, byOwnWebhook }: TurnedAway): boolean => {
    since ??= now;
    if (says !== undefined) return now + afterMs - since > evictionWithinMs;
    if (byOwnWebhook) return now + afterMs - since > ownWebhookWithinMs;
    retries += 1;
    return afterMs > maxRetryAfterMs || retries > maxRetries;
  };
  return {
    wait: async ({ deps }, request, context, response) => {
      const { afterMs, says } = response;
      if (isExhausted(deps.clock.now(), response)) return { kind: "none", message: formatExhausted(response) };
      const alive = await transition(deps, request.id, {
        kind: "heartbeat",
        ...context.holder,
        leaseMs: leaseMs + afterMs,
        ...(says === undefined ? {} : { message: `waiting to evict ${displayedObject(change).name}: ${says}` }),
      });
      if (isRefusal(alive)) return { kind: "lost", message: alive.message };
      await deps.clock.wait(afterMs);
      if (context.mustLeave()) return { kind: "left" };
      const refusal = await context.maySend(request);
      if (refusal === null) return { kind: "again" };
      return isOutage(refusal) ? heldBy(refusal) : { kind: "none", message: `Not sent: ${refusal.message}` };
    },
  };
}

function formatExhausted(response: TurnedAway): string {
  const { says, afterMs } = response;
  if (says !== undefined) return `${says} It was tried for ${evictionWithinMs / minuteMs} minutes.`;
  if (afterMs === 0) return "The cluster kept rejecting the bot's credentials, and changed nothing.";
  return `${heldByThrottling(response).message} The bot tries no more.`;
}
