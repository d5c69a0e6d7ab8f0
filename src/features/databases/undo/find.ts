// Finds the saved rows of a write, or says why there are none.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import type { RequestId } from "../../../core/ids.ts";
import type { StoredRows } from "../../../core/ports/outputs.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { SavedRowsRef, SqlInput } from "../../../core/sql/input.ts";
import { findSqlWrite } from "../../../core/sql/write.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { isOwner } from "../../../dispatch/api/output.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { SavedWrite } from "../model/port.ts";

const noRows = (id: RequestId, message: string): Refusal => refuse("no-history", message, `See \`/ops request ${id}\``);

export interface WantedWrite {
  readonly id: RequestId;
  readonly entry: DatabaseEntry;
}

/** That of a private incident is found only in its channel. */
export async function findWrite(
  deps: Deps,
  { id, entry }: WantedWrite,
  { incident, approved }: CommandContext,
): Promise<{ readonly request: Request; readonly sql: SqlInput } | Refusal> {
  const request = await deps.store.requests.get(id);
  const privateTo = (await deps.store.incidents.privateIncidentsFor([id])).get(id);
  const isVisible = privateTo === undefined || privateTo === incident?.id || approved !== undefined;
  const sql = findSqlWrite(request?.plan.changes ?? []);
  if (request === null || !isVisible || sql?.database !== entry.name)
    return refuse(
      "no-such-request",
      `The bot finds no write ${id} in database ${entry.name}.`,
      "For a write of a private incident, ask in its channel.",
    );
  return { request, sql };
}

export async function findSavedWrite(
  deps: Deps,
  { id, entry }: WantedWrite,
  context: CommandContext,
): Promise<SavedWrite | Refusal> {
  const found = await findWrite(deps, { id, entry }, context);
  if (isRefusal(found)) return found;

  const { request, sql } = found;
  if (sql.savesRows === undefined) return noRows(id, `${id} has no saved rows, and so no undo. Its card says why.`);
  if (!request.execution?.steps.some(({ state }) => state === "written"))
    return noRows(id, `${id} is not known to have committed.`);
  if (sql.savesRows.mayBeTooLarge && (await deps.store.savedRows.get(id)) === null)
    return noRows(id, `${id} has no saved rows: they were too large, or are no longer kept.`);
  const saved = await readSavedRows(deps, id, entry);
  return isRefusal(saved) ? saved : { ...saved, sql, isOwn: isOwner(request.requester, context.person) };
}

/** Null if the request has been pruned. */
export async function readWrittenSql({ store }: Deps, id: RequestId): Promise<SqlInput | null> {
  return findSqlWrite((await store.requests.get(id))?.plan.changes ?? []);
}

export async function readApprovedRows(
  deps: Deps,
  ref: SavedRowsRef,
  entry: DatabaseEntry,
): Promise<StoredRows | Refusal> {
  const saved = await readSavedRows(deps, ref.request, entry);
  if (isRefusal(saved) || saved.digest === ref.digest) return saved;
  return noRows(ref.request, `The saved rows of ${ref.request} are not those that were approved.`);
}

async function readSavedRows(
  { store, clock }: Deps,
  id: RequestId,
  entry: DatabaseEntry,
): Promise<StoredRows | Refusal> {
  if (entry.undo === undefined) return noRows(id, `Undo is turned off for database ${entry.name}.`);
  const saved = await store.savedRows.get(id);
  if (saved === null || clock.now() >= saved.expiresAt)
    return noRows(id, `The saved rows of ${id} are gone: they expired, or the bot was restored or has a new key.`);
  if (saved.url !== entry.url) return noRows(id, `Database ${entry.name} has another address now than for ${id}.`);
  return saved.tables.length === 0 ? noRows(id, `${id} left every row as it was.`) : saved;
}
