// Erases the recordings whose time is over. The audit event comes first, and the chunks go in small transactions.

import { yieldToEventLoop } from "../../../core/async/event-loop.ts";
import { behindVotes } from "../../../core/async/votes-first.ts";
import { appendAudit, plainEvent } from "../../../dispatch/api/audit.ts";
import type { RecordingDeps } from "./deps.ts";

const recordingsPerRound = 100;
const bytesPerTransaction = 1024 * 1024;

export async function eraseOldRecordings(deps: RecordingDeps, signal: AbortSignal): Promise<void> {
  const { store, clock, inForce } = deps;

  const writtenBefore = clock.now() - inForce().recordings.keepForMs;
  for (const { id } of await store.recordings.list({ state: "closed", writtenBefore, limit: recordingsPerRound }))
    if (!signal.aborted) await beginErasure(deps, id);

  // These include what a process left when it died.
  const erased = await store.recordings.list({ state: "erased", limit: recordingsPerRound });
  for (const { id } of erased) await deleteChunks(deps, id, signal);

  // This fails while a backup reads. SQLite then overwrites its journal in its own time.
  if (erased.length > 0) await store.overwrite().catch(() => undefined);
}

async function beginErasure(deps: RecordingDeps, id: string): Promise<void> {
  await deps.store.transact(async (tx) => {
    if ((await tx.recordings.get(id))?.state !== "closed") return;
    // Its end is not in the audit log yet.
    if ((await tx.shells.get(id))?.state === "open") return;

    // The grant's request and its incident may be pruned by now, so the event names nothing of them.
    const event = plainEvent("recording.erased", { actor: null, details: { shell: id } });
    await appendAudit(tx, event, deps.channels.audit);
    await tx.recordings.setState(id, "erased");
    await tx.shells.remove(id);
  });
  deps.nudge();
}

async function deleteChunks({ store }: RecordingDeps, id: string, signal: AbortSignal): Promise<void> {
  let hasMore = true;
  while (hasMore && !signal.aborted) {
    await behindVotes(yieldToEventLoop);
    hasMore = await store.transact((tx) => tx.recordings.deleteChunks(id, bytesPerTransaction));
  }
}
