// Keeps what stopped batches have left, and lets only one request continue them. So no row changes twice.
// It is kept as saved rows are: encrypted, and in no backup, whose store would not know who has continued since.

import { parseRequestId, type RequestId } from "../../../core/ids.ts";
import type { Tx } from "../../../core/ports/store.ts";
import { isOver } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { BatchRest } from "../../../core/sql/batch-rest.ts";
import { dayMs, formatDuration } from "../../../core/time/duration.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { leaseMs } from "../../../dispatch/api/execution.ts";
import { transition } from "../../../dispatch/api/requests.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { StoppedBatches } from "../model/port.ts";
import { findWrite, type WantedWrite } from "../undo/find.ts";
import type { Write } from "../write/run.ts";

const keepForMs = 30 * dayMs;

const noRest = (id: string, message: string): Refusal => refuse("no-history", message, `See \`/ops request ${id}\``);

export async function saveRest(
  tx: Tx,
  { deps, request }: Write,
  saved: { url: string; rest: BatchRest },
): Promise<void> {
  const { id } = request;
  const dueAt = deps.clock.now() + keepForMs;
  await tx.savedRows.insert({ ...saved, request: id, expiresAt: dueAt, tables: [] });
  await tx.jobs.put({ id: `erase-saved-rows:${id}`, kind: "erase-saved-rows", request: id, dueAt });
}

export async function findStoppedBatches(
  deps: Deps,
  wanted: WantedWrite,
  context: CommandContext,
): Promise<StoppedBatches | Refusal> {
  const { id } = wanted;
  const found = await findWrite(deps, wanted, context);
  if (isRefusal(found)) return found;

  const { request, sql } = found;
  const isPartlyDone = isOver(request) && request.execution?.steps[0]?.state === "changed";
  if (sql.batches === undefined || !isPartlyDone)
    return noRest(id, `${id} is no write in batches that has ended as partly done.`);

  const open = await readOpenRest(deps, wanted, context.requestId);
  return isRefusal(open) ? open : { sql, batches: sql.batches, digest: open.digest, total: open.rest.total };
}

/**
 * Marks the rest that the write continues as its own, before its first batch. Returns undefined if it continues none.
 * Batches of one database run one at a time, so no other request can take it between the look and the mark.
 */
export async function claimRest(write: Write, entry: WantedWrite["entry"]): Promise<BatchRest | undefined | Refusal> {
  const { deps, request, sql, step } = write;
  const ref = sql.batches?.continues;
  if (ref === undefined) return undefined;

  const open = await readOpenRest(deps, { id: ref.request, entry }, request.id);
  if (isRefusal(open)) return open;
  if (open.digest !== ref.digest) return noRest(ref.request, `The rest of ${ref.request} is not the approved one.`);

  const also = async (tx: Tx) => {
    await tx.savedRows.markUndone(ref.request, request.id);
    return null;
  };
  const held = await transition(deps, request.id, { kind: "heartbeat", ...step.holder, leaseMs }, { also });
  return isRefusal(held) ? held : open.rest;
}

async function readOpenRest(deps: Deps, { id, entry }: WantedWrite, asker: RequestId | undefined) {
  const saved = await deps.store.savedRows.get(id);
  if (saved?.rest === undefined || deps.clock.now() >= saved.expiresAt) {
    const kept = `That is kept for ${formatDuration(keepForMs)}, and not in backups or by older releases.`;
    return noRest(id, `The bot does not know where ${id} stopped. ${kept}`);
  }
  if (saved.url !== entry.url) return noRest(id, `Database ${entry.name} has another address now than for ${id}.`);

  const { rest, digest, undoneBy: takenBy } = saved;
  const isOpen = takenBy === null || takenBy === asker || (await hasChangedNothing(deps, takenBy));
  return isOpen ? { rest, digest } : noRest(takenBy, `${id} was already continued by ${takenBy}.`);
}

async function hasChangedNothing({ store }: Deps, id: string): Promise<boolean> {
  const parsed = parseRequestId(id);
  const request = parsed === null ? null : await store.requests.get(parsed);
  return request !== null && isOver(request) && request.execution?.steps[0]?.state === "refused";
}
