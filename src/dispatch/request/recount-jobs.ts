// Schedules recounts. The executor imports this, so it must not load the code that counts votes.
import type { Job, Tx } from "../../core/ports/store.ts";
import { activeVotes, type Request } from "../../core/records/request.ts";

/** By then every replica knows the new groups. */
const delayMs = 3_000;
const maxRequests = 5_000;

/** Covers all requests with votes, since a delegate's vote depends on the delegator's groups. */
export async function scheduleRecounts(tx: Tx, now: number): Promise<void> {
  for (const request of await tx.requests.list({ states: ["pending"], limit: maxRequests }))
    if (activeVotes(request).length > 0) await tx.jobs.put(recountJob(request, now));
}

/** Takes a lifted halt off the cards. A new halt edits none, so that its own messages are not delayed. */
export async function scheduleCardsAfterHalt(tx: Tx, now: number): Promise<void> {
  for (const request of await tx.requests.list({ states: ["planned", "pending"], limit: maxRequests }))
    await tx.jobs.put(recountJob(request, now));
}

const recountJob = ({ id }: Request, now: number): Job => ({
  id: `recount:${id}:${now}`,
  kind: "recount",
  request: id,
  dueAt: now + delayMs,
});
