// Stages outages on a real PostgreSQL, and judges them with thresholds that need no waiting.
import assert from "node:assert/strict";
import { judgeDatabase } from "../../../src/commands/databases/db/judge/index.ts";
import { thresholds } from "../../../src/commands/databases/db/judge/problem.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { openClient, type TestDatabase } from "../../postgres/databases.ts";
import { sql } from "../../postgres/fresh.ts";
import { openDatabase } from "../../support/databases.ts";
import { longPause } from "../../support/pause.ts";
import type { Teardown } from "../../support/test-env.ts";

export const tables = "CREATE TABLE orders (id int PRIMARY KEY, note text); INSERT INTO orders VALUES (1), (2), (3)";

export async function until(url: string, condition: string): Promise<void> {
  for (const end = Date.now() + 30_000; (await sql(url, `SELECT 1 WHERE ${condition}`)).length === 0; await longPause())
    if (Date.now() > end) throw new Error(`this never came true: ${condition}`);
}

/** Runs a statement to its end. The server ends the session with the test, also while it waits. */
export async function openSession(t: Teardown, database: TestDatabase, first = "SELECT 1", url = database.appUrl) {
  let pid = 0;
  t.after(async () => {
    await sql(database.adminUrl, `SELECT pg_terminate_backend(${pid})`);
    await until(database.adminUrl, `NOT EXISTS (SELECT FROM pg_stat_activity WHERE pid = ${pid})`);
  });
  const client = await openClient(t, url);
  pid = (await client.query("SELECT pg_backend_pid() AS pid")).rows[0].pid;
  await client.query(first);
  /** Resolves when the statement waits. `ended` then gives its SQLSTATE, or `ok`. */
  const start = async (text: string, wait = "Lock") => {
    const ended = client.query(text).then(
      () => "ok",
      (error) => error.code,
    );
    const waits = `pid = ${pid} AND '${wait}' IN (wait_event_type, wait_event)`;
    await until(database.adminUrl, `EXISTS (SELECT FROM pg_stat_activity WHERE ${waits})`);
    return { ended };
  };
  return { pid, client, start };
}

export async function examine({ entry }: TestDatabase, lower: Partial<typeof thresholds> = {}) {
  const { database } = openDatabase(entry);
  const state = await database.monitor.readState();
  assert.ok(!isRefusal(state), JSON.stringify(state));
  const problems = judgeDatabase(state, database.entry, { ...thresholds, ...lower });
  const titles = problems.map(({ level, title }) => `${level}: ${title}`);
  const culprits = problems.flatMap((problem) => problem.culprits ?? []);
  return { state, problems, titles, culprits: culprits.map(({ session, stops }) => [session.pid, ...stops]) };
}
