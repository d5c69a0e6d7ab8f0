// Tests what the card and the requester learn of SQL, with the whole bot on the real PostgreSQL behind PgBouncer.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { eventually } from "../faults/history/fleet.ts";
import { createDatabase, onStandby, startDatabaseServer, throughPgbouncer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { demandStandby } from "../postgres/standby.ts";
import { approve, idOf, messageText, requestChange } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded, readValue, untilTrue, withWrites } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const server = await startDatabaseServer({ after }, ["client_min_messages=error"]);
const shop = await createDatabase(
  server,
  "shop",
  `CREATE TABLE accounts AS SELECT id, 100 AS balance, 'heron' || id AS holder FROM generate_series(1, 5) id;
  CREATE TABLE documents AS SELECT 1 AS id;
  ALTER TABLE documents ENABLE ROW LEVEL SECURITY;
  CREATE FUNCTION refund(int) RETURNS int LANGUAGE sql AS 'UPDATE accounts SET balance = 0 WHERE id >= $1 RETURNING id';
  CREATE FUNCTION chatty() RETURNS int LANGUAGE plpgsql AS $$ BEGIN
    FOR i IN 1..3000 LOOP RAISE NOTICE 'step %', i; END LOOP;
    RAISE WARNING 'look at %', (SELECT min(holder) FROM accounts); RETURN 1; END $$;
  CREATE FUNCTION move_path() RETURNS text LANGUAGE sql AS $$ SELECT set_config('search_path', 'other', false) $$;
  GRANT CREATE ON SCHEMA public TO shop_write`,
);
const standby = await onStandby({ after }, shop);
const pooled = await throughPgbouncer({ after }, shop);

function config(text: string): string {
  const base = parse(withWrites(pooled, { ...standby, entry: { ...standby.entry, name: "copy" } })(text));
  const statement = "UPDATE accounts SET balance = balance * (SELECT chatty()) WHERE id = 1";
  const touch = { name: "touch", description: "Touch", databases: ["shop"], kind: "write", maxRows: 1, sql: statement };
  return stringify({ ...base, namedQueries: [touch] });
}

test("the results of SQL", async (t) => {
  const testEnv = await startTestEnv(t, { config, slack: { limits: "off" } });
  const { slack } = testEnv;
  await testEnv.startBot({ pace: noRateLimit });
  const run = async (command: string, meanwhile?: () => Promise<unknown>) => {
    const asked = await requestChange(testEnv, ana, `sql ${command}`);
    await approve(testEnv, ben, asked);
    await meanwhile?.();
    await eventually("its end", () => hasEnded(currentText(testEnv, asked)));
    await testEnv.idle();
    const direct = slack.directMessages(ana).map(messageText);
    const output = direct.filter((text) => text.includes(`Output of ${idOf(asked)}`)).join("\n");
    return { card: currentText(testEnv, asked), output };
  };
  const total = () => readValue(shop, "SELECT sum(balance) FROM accounts");

  await t.test("a REVOKE that did nothing is no plain success, and the requester gets the notices", async () => {
    const { card, output } = await run("shop -- REVOKE ALL ON accounts FROM shop_read; DROP INDEX IF EXISTS typo");
    assert.match(card, /is done, with a warning.*a privilege was not revoked/s);
    assert.match(output, /WARNING: no privileges could be revoked.*REVOKE\nNOTICE: index "typo" does not exist/s);
  });

  await t.test("a warning after a flood counts, and a named write shows nobody its text", async () => {
    const { card, output } = await run("shop touch");
    assert.match(card, /is done, with a warning.*sent 1 warning/s);
    assert.doesNotMatch(card + output, /heron|step \d/);
  });

  await t.test("a statement without rows is named, and --rows rolls it back", async () => {
    const transfer = "UPDATE accounts SET balance = 90 WHERE id = 1; UPDATE accounts SET balance = 110 WHERE id = 22";
    const exact = await run(`shop --rows 2 -- ${transfer}`);
    assert.match(exact.card, /Rolled back.*Exactly 2 rows must change, but it changed 1 row.*Bound: exactly 2/s);
    assert.match(exact.output, /UPDATE 1\nUPDATE 0/);
    assert.equal(await total(), "500");
    assert.match((await run(`shop --max-rows 2 -- ${transfer}`)).card, /Warning: statement 2 \(UPDATE\) reported 0/);
  });

  await t.test("a copy and a refresh don't count, and the SELECTs beside a write return all their rows", async () => {
    const { card, output } = await run(`shop --rows 1 -- CREATE TABLE saved AS TABLE accounts;
      CREATE MATERIALIZED VIEW report AS TABLE accounts; REFRESH MATERIALIZED VIEW report; TABLE saved;
      UPDATE accounts SET balance = 100 WHERE id = 1; TABLE accounts`);
    assert.match(card, /is done \(.*It changed 1 row in public.accounts/s);
    assert.match(output, /heron5.*heron5.*Line 3: UPDATE 1/s);
  });

  await t.test("what a copy's query changes counts, and so does a later write to the copy", async () => {
    const { card } = await run(`shop --max-rows 9 -- CREATE TABLE gone AS WITH d AS
      (DELETE FROM accounts RETURNING id) TABLE d; WITH i AS (INSERT INTO gone TABLE gone) SELECT 1`);
    assert.match(card, /At most 9 rows may change, but it changed 10 rows/);
  });

  await t.test("a SELECT of a function that writes is offered as a write, and runs under its bound", async () => {
    assert.match((await run("shop -- SELECT refund(5)")).card, /Nothing was changed. If its function.*--write/);
    assert.match((await run("shop --write --max-rows 1 -- SELECT refund(4)")).card, /but it changed 2 rows/);
    assert.match((await run("shop --write --rows 1 -- SELECT refund(5)")).card, /Run a write.*is done \(/);
    assert.equal(await total(), "400");
  });

  await t.test("rows that the login can't see are warned of", async () => {
    const { card } = await run("shop -- TABLE documents; SELECT pid FROM pg_stat_activity WHERE wait_event = 'tuple'");
    assert.match(card, /Warning: row security on public.documents.*other logins' sessions.*db slow shop/s);
  });

  await t.test("several SELECTs share one bound, and none changes the settings of the next", async () => {
    const { card, output } = await run(
      "shop --json --max-rows 8 -- SELECT move_path(); TABLE accounts; TABLE accounts",
    );
    assert.match(card, /Read 8 rows \(1 \+ 5 \+ 2\).*is cut/);
    assert.match(output, /-2\.jsonl.*cut after 2 rows/s);
  });

  await t.test("a read on a paused standby says so", async () => {
    await sql(standby.adminUrl, "SELECT pg_wal_replay_pause()");
    const { card } = await run("copy -- SELECT chatty()");
    assert.match(card, /sent 1 warning.*standby whose replay is paused. Its newest commit is \w+ old/);
    assert.doesNotMatch(card, /heron/);
  });

  await t.test("a commit that no synchronous standby has confirmed says that a failover can lose it", async () => {
    await demandStandby(server);
    await sql(server.url, "ALTER ROLE shop_write SET synchronous_commit = remote_apply");
    await sql(server.url, "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = 'shop_write'");
    const waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    for (const stop of ["pg_cancel_backend", "pg_terminate_backend"]) {
      const { card } = await run("shop --rows 1 -- UPDATE accounts SET balance = 1 WHERE id = 1", () =>
        untilTrue(shop, `${stop}(pid) ${waiting}`),
      );
      assert.match(card, /is done, with a warning.*a failover can lose it/s);
    }
  });
});
