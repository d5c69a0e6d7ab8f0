// Tests psql's commands and the plan of a write, with the whole bot on the real PostgreSQL behind PgBouncer.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { eventually } from "../faults/history/fleet.ts";
import { createDatabase, startDatabaseServer, throughPgbouncer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { openDatabase } from "../support/databases.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded, readValue, requestId, withWrites } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  `CREATE TYPE mood AS ENUM ('glad', 'sad');
  CREATE TABLE customers (id serial PRIMARY KEY, email text NOT NULL CHECK (email <> ''), password_hash text, mood mood);
  CREATE TABLE orders (id int PRIMARY KEY, customer int REFERENCES customers, note text); INSERT INTO orders VALUES (1);
  CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'it ran'; END $$;
  CREATE TRIGGER fail BEFORE UPDATE ON orders EXECUTE FUNCTION fail();
  CREATE FUNCTION folded() RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RAISE 'it ran'; END $$;
  CREATE VIEW first_order AS SELECT * FROM orders WHERE id = folded();
  CREATE TABLE defaulted (n int DEFAULT folded());
  CREATE TABLE salaries (n int); REVOKE ALL ON salaries FROM shop_read;
  CREATE TABLE tenants (n int); ALTER TABLE tenants ENABLE ROW LEVEL SECURITY;
  CREATE SCHEMA other; CREATE TABLE other."It's ""A"".b" (n int) PARTITION BY LIST (n)`,
);
const pooled = await throughPgbouncer({ after }, shop);
const { database } = openDatabase(pooled.entry);

const psql = (text: string): string =>
  execFileSync(join(dirname(server.place.programs.postgres), "psql"), ["-XAt", "-c", text, shop.appUrl], {
    encoding: "utf8",
  }).trim();

async function read(text: string, reach = {}) {
  const limits = { timeoutMs: 60_000, lockTimeoutMs: 5_000, maxRows: 5_000, maxBytes: 2 ** 20 };
  const [statements, { signal }] = [await database.readStatements(text), new AbortController()];
  return database.read({
    text,
    statements,
    reach: { tables: [], ...reach },
    values: [],
    requestId,
    signal,
    checkBeforeSend: async () => null,
    ...limits,
  });
}

test("lists and plans equal those of psql", async () => {
  const lists = [
    "\\d",
    "\\dt",
    "\\di",
    "\\dvs",
    "\\dtS",
    "\\dt ORD?r*;",
    "\\dt other.*",
    `\\dt other."It's ""A"".b"`,
    "\\df",
    "\\dn",
    "\\dT",
  ];
  const plans = [
    "EXPLAIN UPDATE orders SET note = 'x' WHERE id = 1",
    "EXPLAIN (COSTS off) DELETE FROM customers",
    "EXPLAIN INSERT INTO customers (email) VALUES ('a')",
  ];
  for (const text of [...lists, ...plans]) {
    const end = await read(text, { explainsWrite: plans.includes(text) });
    assert.equal(end.result?.rows.map((row) => row.join("|")).join("\n") ?? end, psql(text), text);
  }
  for (const text of [
    "\\d+ public.*",
    "\\d+ other.*",
    "\\dt+",
    "\\df+",
    "\\dT+",
    "\\dp",
    "\\du",
    "\\dx",
    "\\l+",
    "\\dn+",
    "\\d missing",
  ]) {
    const end = await read(text);
    assert.ok(end.result?.rows.length > 0, `${text}: ${JSON.stringify(end)}`);
  }
});

test("Guarantee (databases): The plan of a write runs no code on the writing login, and uses only what the reading login may read", async () => {
  await sql(shop.adminUrl, "ALTER ROLE shop_write BYPASSRLS");
  for (const [text, why] of [
    ["EXPLAIN DELETE FROM orders WHERE id = folded()", /could run a function/],
    ["EXPLAIN DELETE FROM first_order", /could run a function/],
    ["EXPLAIN INSERT INTO defaulted DEFAULT VALUES", /could run a function/],
    ["EXPLAIN DELETE FROM orders USING salaries WHERE n > 9", /more of public.salaries/],
    ["EXPLAIN DELETE FROM tenants", /more of public.tenants/],
    ["EXPLAIN DELETE FROM orders; TABLE salaries", /other reads/],
    ["EXPLAIN ANALYZE DELETE FROM orders", /other reads/],
  ] as const)
    assert.match((await read(text, { explainsWrite: true })).message, why, text);
});

test("both are reads to the policy, and only the requester gets them", async (t) => {
  const onlyReads = (text: string) => withWrites(pooled)(text).replace(/\s+- write\s+- ddl/, "");
  const testEnv = await startTestEnv(t, { config: onlyReads, slack: { limits: "off" } });
  await testEnv.startBot({ pace: noRateLimit });
  const run = async (text: string) => {
    const asked = await requestChange(testEnv, ana, `sql shop -- ${text}`);
    await approve(testEnv, ben, asked);
    await eventually("its end", () => hasEnded(currentText(testEnv, asked)));
    await testEnv.idle();
    const output = testEnv.slack
      .directMessages(ana)
      .map(messageText)
      .filter((one) => one.includes(`Output of ${idOf(asked)}`))
      .join("\n");
    return { card: messageText(asked) + currentText(testEnv, asked), output };
  };
  const table = await run("\\d customers");
  assert.match(table.card, /Run \\d in database shop/);
  assert.doesNotMatch(table.card, /email/);
  assert.match(table.output, /email.*not null.*customers_pkey.*CHECK.*referenced by/s);
  const plan = await run("EXPLAIN UPDATE orders SET note = 'x' WHERE id = 1");
  assert.match(plan.card, /The writing login only plans it/);
  assert.match(plan.output, /Update on orders/);
  assert.equal(await readValue(shop, "SELECT count(note) FROM orders"), "0");
  assert.match(await sendCommand(testEnv, ana, "sql shop -- EXPLAIN DELETE FROM first_order"), /EXPLAIN a SELECT/);
  assert.match(await sendCommand(testEnv, ana, "sql shop --max-rows 1 -- EXPLAIN ANALYZE DELETE FROM orders"), /rule/);
});
