// Closes the shells of dead replicas, and erases old recordings. Every replica does this.

import { type Tx, unlimited } from "../../../core/ports/store.ts";
import { isRecordedRole } from "../../../core/records/recorded-access.ts";
import { errorMessage } from "../../../core/text/error-message.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { closeFromStore, stopAppending } from "./close.ts";
import type { RecordingDeps } from "./deps.ts";
import { eraseOldRecordings } from "./erase.ts";

const maxPauseMs = 30_000;
const minPauseMs = 1_000;

/** For the hook `run`. Never rejects. */
export async function keepRecordings(deps: Deps, signal: AbortSignal): Promise<void> {
  const { clock, log, inForce } = deps;
  let hasLeftovers = true;

  while (!signal.aborted) {
    let pauseMs = maxPauseMs;
    try {
      // A bot without shells asks its store nothing.
      if (hasLeftovers || inForce().access.roles.some(isRecordedRole)) {
        const nextLeaseEnd = await closeAbandonedShells(deps);
        await eraseOldRecordings(deps, signal);
        hasLeftovers = await hasShells(deps);
        pauseMs = Math.min(Math.max(nextLeaseEnd - clock.now(), minPauseMs), maxPauseMs);
      }
    } catch (error) {
      log.warn("recordings could not be closed or erased", { why: errorMessage(error) });
    }
    await clock.wait(pauseMs, signal);
  }
}

async function hasShells({ store }: RecordingDeps): Promise<boolean> {
  const shells = await store.shells.list({ states: ["open", "ended"], limit: 1 });
  return shells.length > 0 || (await store.recordings.storedBytes()) > 0;
}

/** Returns when the first lease of the other open shells ends. */
export async function closeAbandonedShells(deps: RecordingDeps): Promise<number> {
  const { store, clock } = deps;
  let nextLeaseEnd = Number.POSITIVE_INFINITY;

  for (const { id, leaseUntil } of await store.shells.list({ states: ["open"], limit: unlimited })) {
    if (leaseUntil > clock.now()) nextLeaseEnd = Math.min(nextLeaseEnd, leaseUntil);
    else if (await takeOver(deps, id)) await closeFromStore(deps, id, { cause: "bot-died", exitCode: null });
  }

  return nextLeaseEnd;
}

/** The lease may have been renewed since it was read. */
function takeOver({ store, clock }: RecordingDeps, id: string): Promise<boolean> {
  return store.transact(async (tx) => {
    const shell = await tx.shells.get(id);
    if (shell?.state !== "open" || shell.leaseUntil > clock.now()) return false;

    await stopAppending(tx, id);
    return true;
  });
}

/** For the hook `onRestore`. A backup has no shells, but a copy of the database has. None may open or go on. */
export async function resetShells(tx: Tx): Promise<void> {
  for (const { id } of await tx.shells.list({ states: ["waiting", "confirmed"], limit: unlimited }))
    await tx.shells.remove(id);

  for (const shell of await tx.shells.list({ states: ["open"], limit: unlimited })) {
    await stopAppending(tx, shell.id);
    await tx.shells.put({ ...shell, leaseUntil: 0 });
  }
}
