// Tests the store behind PgBouncer with Debian's defaults: session mode works, and transaction mode is refused.
import assert from "node:assert/strict";
import { test } from "node:test";
import pg from "pg";
import { queueOptions } from "../../src/app/database.ts";
import { StoreUnavailable } from "../../src/core/ports/store.ts";
import { postgresQueue } from "../../src/jobs/bullmq/postgres.ts";
import { poolConfig } from "../../src/store/postgres/settings.ts";
import { defaultLimits } from "../contracts/jobs.ts";
import { freshDatabase, reached, settingsFor, sql, storeAt } from "../postgres/fresh.ts";
import { startPgbouncer } from "../postgres/pgbouncer.ts";
import { sampleEvent, silent } from "./samples.ts";

test("by way of a pooler of sessions the store works, and the server keeps every deadline", async (t) => {
  const url = await freshDatabase(t);
  const pooled = await startPgbouncer(t, url, "session");
  const store = await storeAt(t, pooled, { answerWithinMs: 4_321, lockWithinMs: 3_210, idleWithinMs: 2_109 });
  await sql(url, "CREATE TABLE seen_settings (name text, value text)");
  await sql(
    url,
    `CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
       INSERT INTO seen_settings SELECT name, setting FROM pg_settings WHERE name ~ '^(statement|lock|idle_in_transaction_session)_timeout$';
       RETURN NEW; END $$`,
  );
  await sql(url, "CREATE TRIGGER note AFTER INSERT ON audit FOR EACH ROW EXECUTE FUNCTION note()");
  assert.equal((await store.transact((tx) => tx.audit.append(sampleEvent()))).seq, 0);
  assert.deepEqual(await sql(url, "SELECT name, value FROM seen_settings ORDER BY name"), [
    { name: "idle_in_transaction_session_timeout", value: "2109" },
    { name: "lock_timeout", value: "3210" },
    { name: "statement_timeout", value: "4321" },
  ]);
});

test("by way of a pooler of sessions the queue finds its tables", async (t) => {
  const pooled = await startPgbouncer(t, await freshDatabase(t), "session");
  const source = postgresQueue(queueOptions({ settings: settingsFor(pooled) }));
  const queue = await source.open({ take: async () => undefined, limits: defaultLimits, log: silent });
  await queue.close();
});

test("a pooler whose pool is full is told within the time for connecting", { timeout: 30_000 }, async (t) => {
  const pooled = await startPgbouncer(t, await freshDatabase(t), "session", 1);
  const holder = new pg.Client({ connectionString: pooled });
  // Its database goes before it does.
  holder.on("error", () => undefined);
  await holder.connect();
  t.after(() => holder.end());
  await holder.query("SELECT 1");
  const pool = new pg.Pool(poolConfig(settingsFor(pooled, { connectWithinMs: 300 }), { max: 1, pipeline: false }));
  t.after(() => pool.end());
  await assert.rejects(pool.connect(), /gave no connection within 300 ms; .* its pool is full \(default_pool_size\)/);
});

for (const mode of ["transaction", "statement"] as const)
  test(`a pooler of ${mode}s is refused by name, with what to set`, async (t) => {
    const pooled = await startPgbouncer(t, await freshDatabase(t), mode);
    await assert.rejects(reached(pooled), (error: Error) => {
      assert.ok(error instanceof StoreUnavailable, String(error));
      assert.match(error.message, /behind a pooler in transaction mode\. In PgBouncer set pool_mode = session/);
      return true;
    });
  });
