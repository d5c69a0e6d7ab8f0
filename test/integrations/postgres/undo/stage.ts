// Plans, runs and undoes writes through the port of a real database.
import assert from "node:assert/strict";
import { isRefusal } from "../../../../src/core/refusal.ts";
import type { WriteJob } from "../../../../src/core/sql/database-writes.ts";
import { type ChangedTable, countRows } from "../../../../src/core/sql/saved-rows.ts";
import { systemClock } from "../../../../src/core/time/system-clock.ts";
import type { TestDatabase } from "../../../postgres/databases.ts";
import { openDatabase } from "../../../support/databases.ts";
import { readValue, requestId } from "../../../support/sql-writes.ts";

export function openStage({ entry }: Pick<TestDatabase, "entry">, session: object = {}) {
  const { database } = openDatabase(entry);
  const plan = async (text: string) => {
    const read = await database.readStatements(text);
    assert.ok(!isRefusal(read), `${text}: ${read.message}`);
    const statements = read.map((one) => ({ ...one, canExplain: false }));
    const found = await database.inspect({ login: "write", text, statements });
    assert.ok(!isRefusal(found), `${text}: ${found.message}`);
    return { statements, sql: { text, kind: "write", maxRows: 10_000, timeoutMs: 60_000, ...found, ...session } };
  };
  const run = async (text: string, input: object, job: Partial<WriteJob>) => {
    const sql = { ...(await plan(text)).sql, ...input };
    const base = { requestId, clock: systemClock, signal: new AbortController().signal, idleLimitMs: 60_000 };
    return database.write({ ...base, sql, beforeCommit: async () => null, ...job });
  };
  return {
    database,
    async forecast(text: string) {
      const { sql, statements } = await plan(text);
      return (await database.undo()).forecast(sql, statements);
    },
    async write(text: string, input: object = {}, job: Partial<WriteJob> = {}) {
      let saved: readonly ChangedTable[] = [];
      const saveRows = async (tables: readonly ChangedTable[]) => {
        saved = JSON.parse(JSON.stringify(tables));
        return true;
      };
      const end = await run(text, { savesRows: { keepMs: 1, notRestored: [] }, ...input }, { saveRows, ...job });
      return { ...end, saved };
    },
    async undo(restores: readonly ChangedTable[]) {
      return run((await database.undo()).statement(restores).text, { maxRows: countRows(restores) }, { restores });
    },
  };
}

/** All rows of these tables, as the superuser sees them. */
export function dumpRows(database: Pick<TestDatabase, "adminUrl">, ...tables: readonly string[]): Promise<string> {
  const rows = tables
    .map((table, at) => `SELECT '${at}' || ROW(whole.*)::text FROM ${table} whole`)
    .join(" UNION ALL ");
  return readValue(database, `SELECT string_agg(line, E'\\n' ORDER BY line) FROM (${rows}) lines (line)`);
}
