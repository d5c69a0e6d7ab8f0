// Tests connections to the real PostgreSQL, directly, through PgBouncer and on a standby.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { inspect } from "node:util";
import { isRefusal } from "../../../src/core/refusal.ts";
import type { Session } from "../../../src/integrations/postgres/port.ts";
import type { QueryError } from "../../../src/integrations/postgres/query-error.ts";
import { newAuthority, validAround } from "../../cluster/certificates.ts";
import { freePort } from "../../cluster/ports.ts";
import {
  atPort,
  createDatabase,
  onStandby,
  openClient,
  startDatabaseServer,
  throughPgbouncer,
} from "../../postgres/databases.ts";
import { freshDatabase, sql, storeAt } from "../../postgres/fresh.ts";
import { dataIn } from "../../postgres/server.ts";
import { openDatabase, withDatabases } from "../../support/databases.ts";
import { longPause } from "../../support/pause.ts";
import { refusalProblems } from "../../support/refusal-rules.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { ana, startTestEnv } from "../../support/test-env.ts";
import { useVariables } from "../../support/variables.ts";
import { listen } from "./fake-server.ts";

const server = await startDatabaseServer({ after });
const shop = await createDatabase(server, "shop", "CREATE TABLE orders (id serial, note text)");
const pooled = await throughPgbouncer({ after }, shop);

async function inSession<T>(entry: object, work: (session: Session) => Promise<T>, withinMs = 60_000): Promise<T> {
  const result = await openDatabase(entry).connector.withSession({ login: "write", withinMs, requestId: "r-7" }, work);
  assert.ok(!isRefusal(result), JSON.stringify(result));
  return result as T;
}

async function failure(entry: object): Promise<string> {
  const failed = await openDatabase(entry, { WRONG: "a-wrong-password" }).database.check("read");
  assert.deepEqual(failed === null ? [] : refusalProblems(failed), []);
  return `${failed?.step}: ${failed?.message}`;
}

async function until(question: string): Promise<void> {
  while ((await sql(server.url, question)).length === 0) await longPause();
}

const wrongPassword = { logins: { read: { user: shop.users.read, passwordEnv: "WRONG" } } };

for (const [way, { entry }] of Object.entries({ directly: shop, "through PgBouncer": pooled })) {
  test(`${way}: values come as text, and the server sees the request's id`, async () => {
    const text = `SELECT 9007199254740993::int8 AS n, 1.10, NULL, '', $1::text, '\\', current_setting('application_name')`;
    const { rows, columns, tag } = await inSession(entry, ({ query }) => query(text, { values: ["ä'"] }));
    assert.deepEqual(rows, [["9007199254740993", "1.10", null, "", "ä'", "\\", "countersign r-7"]]);
    assert.deepEqual([columns[0], tag], [{ name: "n", typeOid: 20 }, "SELECT 1"]);
  });

  test(`${way}: the bot's own deadline cancels a statement that has lifted the server's, and nothing stays`, async () => {
    await inSession(entry, async ({ query }) => {
      for (const text of ["BEGIN", "SET LOCAL statement_timeout = 0", "INSERT INTO orders DEFAULT VALUES"])
        await query(text);
      await assert.rejects(query("SELECT pg_sleep(600)", { withinMs: 1_000 }), { kind: "timeout", wasSent: true });
      await assert.rejects(query("COMMIT"), { kind: "timeout", wasSent: false });
    });
    await assert.rejects(
      inSession(entry, ({ query }) => query("SELECT pg_sleep(600)"), 1_000),
      { kind: "timeout" },
    );
    await until("SELECT WHERE NOT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep')");
    assert.deepEqual(await sql(shop.appUrl, "TABLE orders"), []);
  });

  test(`${way}: a wrong password, user or database is named`, async () => {
    assert.match(await failure({ ...entry, ...wrongPassword }), /^password: .* does not accept/);
    assert.match(
      await failure({ ...entry, logins: { read: { user: "nobody", passwordEnv: "WRONG" } } }),
      /^password: /,
    );
    assert.match(await failure({ ...entry, url: `${entry.url}s` }), /^database: /);
  });
}

test("an error has its code, keeps the server's words out of logs, and leaves the session usable", async () => {
  await inSession(shop.entry, async ({ query }) => {
    const error: QueryError = await query("SELECT repeat('secret', 100000)::int").catch((thrown) => thrown);
    assert.equal(error.sqlState, "22P02");
    assert.doesNotMatch(inspect(error, { showHidden: true }) + JSON.stringify(error), /secret/);
    assert.match(error.serverMessage()?.message ?? "", /^invalid input .{10000,17000}$/);
    await assert.rejects(query("SELECT 1; SELECT 2"), { sqlState: "42601" });
    const both = await Promise.all([query("SELECT 1"), query("SELECT 2")]);
    assert.deepEqual(
      both.map(({ rows }) => rows),
      [[["1"]], [["2"]]],
    );
  });
});

test("a result beyond its limits fails, stops or is skipped, and a huge value is never held", async () => {
  await inSession(shop.entry, async ({ query }) => {
    const endless = "SELECT generate_series(1, 1e12)";
    await assert.rejects(query(endless, { maxRows: 2 }), { kind: "too-large" });
    const stopped = await query(endless, { maxRows: 2, beyondLimit: "stop" });
    assert.deepEqual([stopped.rows, stopped.cutBy], [[["1"], ["2"]], "rows"]);
    assert.equal((await query("VALUES (1), (2)", { maxRows: 2 })).cutBy, null);
    const skipped = await query("SELECT generate_series(1, 500)", { maxRows: 0, beyondLimit: "skip" });
    assert.deepEqual([skipped.rows, skipped.tag], [[], "SELECT 500"]);
    const huge = await query("SELECT repeat('x', n) FROM (VALUES (1), (20000000), (1)) AS v (n)", {
      beyondLimit: "stop",
    });
    assert.deepEqual([huge.rows, huge.cutBy], [[["x"]], "bytes"]);
    await assert.rejects(query("SELECT 1"), { wasSent: false });
  });
});

test("Guarantee (secrets): A database's certificate is verified with its name, whatever the environment says", async (t) => {
  useVariables(t, { NODE_TLS_REJECT_UNAUTHORIZED: "0", PGSSLMODE: "no-verify" });
  const caFile = writeTemporaryFile(t, "ca.pem", newAuthority("other", validAround(new Date())).certificatePem);
  assert.match(await failure({ ...shop.entry, caFile }), /^tls: .* does not trust/);
  assert.match(await failure({ ...shop.entry, caFile: undefined }), /^tls: .* does not trust/);
  assert.match(await failure({ ...shop.entry, serverName: "db.test" }), /^tls: .* for another name/);
  const ownSsl = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
  const byName = { ...shop.entry, url: shop.entry.url.replace("127.0.0.1", "localhost") };
  assert.deepEqual((await inSession(byName, ({ query }) => query(ownSsl))).rows, [["t"]]);
});

test("a closed port, a silent server, a full one, pg_hba.conf and missing rights are told apart", async (t) => {
  assert.match(await failure(atPort(shop, await freePort()).entry), /^connection: .* refuses/);
  const silent = atPort(shop, await listen(t, () => undefined)).entry;
  assert.match(await failure({ ...silent, connectTimeout: "1s" }), /^answer: .* does not answer/);
  await sql(server.url, `ALTER ROLE ${shop.users.read} CONNECTION LIMIT 0`);
  assert.match(await failure(shop.entry), /^too-many-clients: /);
  await sql(server.url, `ALTER ROLE ${shop.users.read} CONNECTION LIMIT -1 NOLOGIN`);
  assert.match(await failure(shop.entry), /^access: .* does not let this login/);
  await sql(server.url, `ALTER ROLE ${shop.users.read} LOGIN`);
  const hba = join(dataIn(server.place), "pg_hba.conf");
  writeFileSync(hba, `host all outsider all reject\n${readFileSync(hba, "utf8")}`);
  await sql(server.url, "SELECT pg_reload_conf(), pg_sleep(0.2)");
  assert.match(
    await failure({ ...shop.entry, logins: { read: { user: "outsider", passwordEnv: "WRONG" } } }),
    /^access: .*pg_hba/,
  );
});

test("PgBouncer's full pool and its limit on clients are named", async (t) => {
  const { entry } = await throughPgbouncer(t, shop, {
    poolSize: 1,
    settings: ["max_client_conn = 2", "query_wait_timeout = 1"],
  });
  const url = entry.url.replace("//", `//${shop.users.read}:${shop.passwords[shop.users.read]}@`);
  await (await openClient(t, url)).query("BEGIN");
  assert.match(await failure(entry), /^pooler: .* no free connection/);
  await openClient(t, url);
  assert.match(await failure(entry), /^too-many-clients: .* at its pooler/);
});

test("Guarantee (policy): The bot refuses its own store as a database, under any address", async (t) => {
  const url = await freshDatabase(t, server.url);
  await storeAt(t, url);
  for (const { entry } of [shop, pooled])
    assert.match(await failure({ ...entry, url: entry.url.replace(/\/shop$/, new URL(url).pathname) }), /^own-store: /);
});

test("a database that hangs delays neither the start nor a command", async (t) => {
  const asked = Promise.withResolvers<{ readonly destroyed: boolean }>();
  const hanging = { ...atPort(shop, await listen(t, asked.resolve)).entry, name: "hanging", connectTimeout: "1h" };
  const { slack, startBot } = await startTestEnv(t, { config: withDatabases(shop.entry, hanging) });
  await startBot();
  const socket = await asked.promise;
  await slack.as(ana).command("#payments", "/ops", "get pods -n shop");
  await slack.waitForMessage((message) => JSON.stringify(message).includes("checkout"));
  assert.equal(socket.destroyed, false);
});

test("a standby says that it is one, and a server that shuts down says so", async (t) => {
  const standby = await onStandby(t, shop);
  assert.deepEqual(await inSession(standby.entry, async ({ isStandby, version }) => [isStandby, version >= 140_000]), [
    true,
    true,
  ]);
  // A smart shutdown waits for this session.
  await openClient(t, standby.appUrl);
  const pidFile = join(dataIn(standby.server.place), "postmaster.pid");
  process.kill(Number.parseInt(readFileSync(pidFile, "utf8"), 10), "SIGTERM");
  while (!readFileSync(pidFile, "utf8").includes("stopping")) await longPause();
  assert.match(await failure(standby.entry), /^starting: /);
});

test("a statement's listener gets its notices, cut to size, also before an error", async () => {
  const heard: string[] = [];
  const onNotice = ({ severity, message }) => heard.push(`${severity} ${message.slice(0, 3)} ${message.length < 4000}`);
  const block = "DO $$ BEGIN RAISE NOTICE '%', repeat('x', 99999); RAISE WARNING 'äöü'; RAISE 'no'; END $$";
  await inSession(pooled.entry, async ({ query }) => {
    await assert.rejects(query(block, { onNotice }), { kind: "server" });
    await assert.rejects(query(block), { kind: "server" });
  });
  assert.deepEqual(heard, ["NOTICE xxx true", "WARNING äöü true"]);
});
