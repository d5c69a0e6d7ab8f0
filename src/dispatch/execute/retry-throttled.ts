// Retries an eviction that a disruption budget blocks, and a write whose credential was just renewed, within fixed limits.
// After a 401 the executor, not the adapter, repeats the call, because a halt or a freeze may begin during the renewal.
import { displayedObject } from "../../changes/hidden-change.ts";
import type { TurnedAway } from "../../core/ports/cluster-writes.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { evictionWithinMs } from "../../kubernetes/drain.ts";
import type { ChangeStep, ExecutionContext } from "../handling.ts";
import type { MaySend } from "./context.ts";
import { leaseMs } from "./context.ts";
import { type Held, heldBy } from "./hold.ts";
import type { MustLeave } from "./shutdown.ts";
import { isOutage } from "./transient.ts";
import { transition } from "./transition.ts";

/** A credential that is rejected more often than this is not about to be accepted. */
const maxRenewals = 10;

type WaitResult =
  | { readonly kind: "again" }
  | { readonly kind: "left" }
  | Held
  | { readonly kind: "lost"; readonly message: string }
  /** The retries are used up, or something forbids the call by now. */
  | { readonly kind: "none"; readonly message: string };

/** Any other answer means that the server is in trouble, and the request is held. */
export const isRetriedAtOnce = ({ says, afterMs }: TurnedAway): boolean => says !== undefined || afterMs === 0;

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
  let renewals = 0;
  let since: number | null = null;
  const isExhausted = (now: number, { afterMs, says }: TurnedAway): boolean => {
    since ??= now;
    if (says !== undefined) return now + afterMs - since > evictionWithinMs;
    renewals += 1;
    return renewals > maxRenewals;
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

function formatExhausted({ says }: TurnedAway): string {
  if (says === undefined) return "The cluster kept rejecting the bot's credentials, and changed nothing.";
  return `${says} It was tried for ${evictionWithinMs / minuteMs} minutes.`;
}
