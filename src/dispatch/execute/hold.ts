// Holds a running request that has met a fault, such as a 503, for as long as its approval is valid.
// It takes no place among the jobs meanwhile. Recovery goes on with it, and so checks everything again first.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { backoffMs } from "../../core/async/backoff.ts";
import type { RequestId } from "../../core/ids.ts";
import type { TurnedAway } from "../../core/ports/cluster-writes.ts";
import { isInDoubt } from "../../core/records/applied-progress.ts";
import type { Request } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import type { ApplyOutcome, EarlyOutcome } from "../handling.ts";
import { unknownOutcome } from "./in-doubt.ts";
import { formatWrittenCount } from "./record-result.ts";
import { resumeBy } from "./still-allowed.ts";
import { transition } from "./transition.ts";

export type Held = Extract<ApplyOutcome, { readonly kind: "held" }>;

/** Each try adds entries to the audit log, so a long fault is tried only twice a minute. */
const delays = { firstMs: 1_000, maxMs: 30_000 };

export const heldBy = ({ message }: Refusal): Held => ({ kind: "held", message });

export function heldByThrottling({ afterMs, byOwnWebhook }: TurnedAway): Held {
  if (afterMs === 0) return { kind: "held", message: "The cluster rejected the bot's credentials." };

  const message = byOwnWebhook
    ? "The cluster could not reach the bot's admission webhook. The bot's admin can check it with `countersign doctor`."
    : "The API server turned the call away, as it does when it is overloaded.";
  return { kind: "held", message, afterMs };
}

/** Ends the request instead if its approval has expired. */
export async function holdRequest(
  deps: Deps,
  id: RequestId,
  { holder, held }: { readonly holder: Holder; readonly held: Held },
): Promise<void> {
  const request = await deps.store.requests.get(id);
  if (request === null) return;

  const now = deps.clock.now();
  const expiresAt = resumeBy(request);
  if (now >= expiresAt) {
    const { outcome, message } = expiredEnd(request, held.message);
    await transition(deps, id, { kind: "ended", ...holder, outcome, message });
    return;
  }

  const delayMs = Math.max(held.afterMs ?? 0, backoffMs(request.execution?.hold?.tries ?? 0, delays));
  const until = Math.min(now + delayMs, expiresAt);
  await transition(deps, id, { kind: "held", ...holder, why: held.message, until, expiresAt });
}

function expiredEnd(request: Request, why: string): Extract<EarlyOutcome, { readonly kind: "stopped" }> {
  const doubted = request.execution?.steps.find(isInDoubt);
  const change = doubted && request.plan.changes[doubted.index];
  if (change?.kind === "object") return unknownOutcome(change, request, why);

  const message = `${formatWrittenCount(request)} Stopped: ${why} The approval has expired, so the bot tries no more.`;
  return { kind: "stopped", outcome: "failed", message };
}
