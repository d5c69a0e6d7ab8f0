// Holds what the parser says about locks and transactions to a real PostgreSQL.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import pg from "pg";
import { freshDatabase } from "../../../postgres/fresh.ts";
import { lockCases, lockSchema } from "./lock-cases.ts";
import { assertRows, refusal, statement } from "./read.ts";

async function withSchema(t: TestContext, use: (client: pg.Client) => Promise<void>): Promise<void> {
  const client = new pg.Client({ connectionString: await freshDatabase(t) });
  await client.connect();
  try {
    await client.query(lockSchema);
    await use(client);
  } finally {
    await client.end();
  }
}

const modes = "AccessShare RowShare RowExclusive ShareUpdateExclusive Share ShareRowExclusive Exclusive AccessExclusive"
  .split(" ")
  .map((mode) => `${mode}Lock`);
const spelled = (mode: string): string =>
  mode
    .replace("Lock", "")
    .replace(/\B[A-Z]/g, " $&")
    .toUpperCase();

test("the strongest lock that the server takes on each named relation is the one that the parser names", (t) =>
  withSchema(t, async (client) => {
    const { rows: relations } = await client.query("SELECT oid, relname FROM pg_class");
    const held = "SELECT mode FROM pg_locks WHERE pid = pg_backend_pid() AND relation = $1";
    for (const [text] of lockCases) {
      const named = (await statement(text)).locks.filter(({ relation }) => relation !== null);
      await client.query(`BEGIN; ${text}`);
      for (const { relation, mode } of named) {
        const { rows } = await client.query(held, [relations.find(({ relname }) => relname === relation?.name).oid]);
        const strongest = modes.findLast((one) => rows.some((row) => row.mode === one)) ?? "none";
        assert.equal(mode, spelled(strongest), `${text}: ${relation?.name}`);
      }
      await client.query("ROLLBACK");
    }
  }));

test("what is refused because it can't run in a transaction, the server refuses there too", (t) =>
  withSchema(t, (client) =>
    assertRows(
      ["CREATE DATABASE other", "ALTER TABLE p DETACH PARTITION p1 CONCURRENTLY", "CLUSTER"].map(
        (text) => [text, "25001"] as const,
      ),
      async (text) => {
        assert.match((await refusal(text)).message, /can't run in a transaction/);
        await client.query("BEGIN");
        const code = await client.query(text).then(
          () => "ran",
          (error) => error.code,
        );
        await client.query("ROLLBACK");
        return code;
      },
    ),
  ));

test("EXPLAIN is a write exactly if the server runs its statement", (t) =>
  withSchema(t, async (client) => {
    const values = ["", "true", "ON", "1", "false", "'OFF'", "0", ", ANALYZE off", "off, ANALYZE"];
    for (const text of values.map((value) => `EXPLAIN (ANALYZE ${value}) INSERT INTO loose VALUES (1)`)) {
      await client.query(text);
      const { rowCount } = await client.query("DELETE FROM loose");
      assert.equal((await statement(text)).kind, rowCount === 1 ? "write" : "read", text);
    }
  }));
