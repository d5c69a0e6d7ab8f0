// Adds saved rows to an approved write: it stores its own before COMMIT, or it restores those of another.

import type { RequestId } from "../../../core/ids.ts";
import type { Database } from "../../../core/ports/databases.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { ChangedRows, RollbackCause, WriteEnd, WriteJob } from "../../../core/sql/database-writes.ts";
import type { SavedRowsRef } from "../../../core/sql/input.ts";
import type { SavedRows } from "../../../core/sql/saved-rows.ts";
import { formatSqlState } from "../../../core/sql/states.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { toPresentTables } from "../model/saved-tables.ts";
import { readApprovedRows, readWrittenSql } from "./find.ts";

type Job = WriteJob & { readonly requestId: RequestId; readonly onSaved: () => void };

export function writeWithSavedRows(deps: Deps, database: Database, job: Job): Promise<WriteEnd> {
  const { savesRows, savedRows } = job.sql;
  if (savedRows !== undefined) return restore(deps, database, { ...job, savedRows });
  if (savesRows === undefined) return database.write(job);
  const { url } = database.entry;
  return database.write({
    ...job,
    async saveRows(tables) {
      const expiresAt = deps.clock.now() + savesRows.keepMs;
      const isSaved = await store(deps, { request: job.requestId, url, tables, expiresAt });
      if (isSaved) job.onSaved();
      return isSaved;
    },
  });
}

/** The rows are never stored without the job that erases them. */
async function store(deps: Deps, saved: SavedRows): Promise<boolean> {
  const { request, expiresAt: dueAt } = saved;
  try {
    await deps.store.transact(async (tx) => {
      await tx.savedRows.insert(saved);
      await tx.jobs.put({ id: `erase-saved-rows:${request}`, kind: "erase-saved-rows", request, dueAt });
    });
    deps.nudge();
    return true;
  } catch (error) {
    deps.log.error("the rows of a write were not saved", {
      request,
      error: error instanceof Error ? error : undefined,
    });
    return false;
  }
}

async function restore(
  deps: Deps,
  database: Database,
  job: Job & { readonly savedRows: SavedRowsRef },
): Promise<WriteEnd> {
  const saved = await readApprovedRows(deps, job.savedRows, database.entry);
  if (isRefusal(saved)) return { kind: "not-started", message: saved.message };

  const first = await readWrittenSql(deps, saved.request);
  const present = await toPresentTables(database, saved.tables, { text: first?.text, login: "write" });
  if (isRefusal(present)) return { kind: "not-started", message: present.message };

  const { text } = (await database.undo()).statement(present.tables);
  const end = await database.write({ ...job, sql: { ...job.sql, text }, restores: present.tables });
  return "cause" in end ? { ...end, cause: withoutServerText(end.cause) } : end;
}

function withoutServerText(cause: RollbackCause): RollbackCause {
  if (cause.kind !== "error") return cause;
  const why = "Nobody gets the database's message, since it may quote saved values.";
  const { raisedBy = [] } = cause;
  const where = raisedBy.length === 0 ? "" : ` It was stopped by ${visible(formatList(raisedBy))}.`;
  return { kind: "refused", message: `The undo failed with ${formatSqlState(cause.sqlState)}.${where} ${why}` };
}

/** For the end of a write whose rows were saved. */
export function listSavedNotes(id: RequestId, database: string, changed: ChangedRows): readonly string[] {
  if (changed.total === 0) return [];
  return [`Its rows are saved. The requester can ask for them: \`/ops sql ${database} --saved-rows ${id}\``];
}
