// Tests the pending SQL and the saved rows of 3770f88 on a real PostgreSQL, which holds its database `ledger`.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { dataIn } from "../postgres/server.ts";
import { approve, requestChange, waitForCardText } from "../support/chat.ts";
import { ana, ben, chloe, type Teardown } from "../support/test-env.ts";
import { releaseIn } from "./releases.ts";
import type { SavedDemo } from "./saved-demo.ts";
import type { Story } from "./story.ts";
import { finish } from "./story-steps.ts";

/** Returns the port. The server is its own, because the release's logins have no password. */
export async function startLedger(t: Teardown): Promise<number> {
  const server = await startDatabaseServer(t);
  writeFileSync(join(dataIn(server.place), "pg_hba.conf"), "host all all 127.0.0.1/32 trust\n");
  await sql(server.url, "SELECT pg_reload_conf()");

  await sql(server.url, "CREATE DATABASE ledger");
  await sql(server.url.replace(/postgres$/, "ledger"), releaseIn("3770f88").text("ledger.sql"));
  return server.port;
}

/** Each row as PostgreSQL prints it, in the database's time zone. */
async function rowsOf({ servers }: SavedDemo, table: string, condition: string): Promise<readonly unknown[]> {
  const url = `postgres://ledger_read@127.0.0.1:${servers.ledgerPort}/ledger`;
  const rows = await sql(url, `SELECT ${table}::text AS row FROM ${table} WHERE ${condition} ORDER BY 1`);
  return rows.map(({ row }) => row);
}

export const finishesLedger: Story = (opened) => {
  test("the undo keeps its vote, and sets the row back to what was saved", async () => {
    const demo = opened();
    assert.deepEqual(await rowsOf(demo, "invoices", "id = 1"), ['(1,paid,12.50,"2027-02-01 12:00:00+01",,[])']);
    await finish(demo, "r-yk679we", { end: /is done/ });
    assert.deepEqual(await rowsOf(demo, "invoices", "id = 1"), ['(1,open,12.50,"2027-01-15 00:30:00+01",,[])']);
  });

  // Before the undo, the due date of invoice 1 would match too.
  test("the write keeps its vote, and reads its date in the time zone that was approved", async () => {
    const demo = opened();
    await finish(demo, "r-sk5f8w2", { end: /is done/ });
    assert.deepEqual(await rowsOf(demo, "invoices", "status = 'void'"), ['(4,void,8.90,"2027-01-18 00:30:00+01",,[])']);
  });

  test("an undo that is planned today brings back the rows that the release saved, with those of its cascade", async () => {
    const demo = opened();
    const card = await requestChange(demo, ana, "undo r-q87dhbw");
    for (const voter of [ben, chloe]) await approve(demo, voter, card);
    assert.match(await waitForCardText(demo, card, /is done|fail|not /), /is done/);

    const asBefore = `note = 'Grüße, it''s "twice"' AND tags = '["copy", {"of": 1}]'`;
    const [invoice] = await rowsOf(demo, "invoices", asBefore);
    assert.match(String(invoice), /^\(2,open,46\.50,"2027-01-16 00:30:00\+01",/);
    assert.deepEqual(await rowsOf(demo, "invoice_lines", "invoice_id = 2"), ["(2,mug,12.50)", "(2,teapot,34.00)"]);
  });
};
