// Counts the votes of waiting requests again once somebody's expired groups are fresh.
import type { Job, Tx } from "../../core/ports/store.ts";
import { activeVotes } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { transition } from "./transition.ts";

/** By then every replica knows the new groups. */
const delayMs = 3_000;
const retryDelayMs = 30_000;
const maxRequests = 5_000;

/** Covers all requests with votes, since a delegate's vote depends on the delegator's groups. */
export async function scheduleRecounts(tx: Tx, now: number): Promise<void> {
  for (const request of await tx.requests.list({ states: ["pending"], limit: maxRequests })) {
    if (activeVotes(request).length === 0) continue;
    await tx.jobs.put({
      id: `recount:${request.id}:${now}`,
      kind: "recount",
      request: request.id,
      dueAt: now + delayMs,
    });
  }
}

export async function recount(deps: Deps, job: Job): Promise<undefined | { readonly againAt: number }> {
  const counted = await transition(deps, job.request, { kind: "recount" });
  const isUnknown = isRefusal(counted) && counted.code === "identity-unknown";
  return isUnknown ? { againAt: deps.clock.now() + retryDelayMs } : undefined;
}
