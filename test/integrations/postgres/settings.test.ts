// Tests the section `databases`: its mistakes, its approval, and the passwords and addresses that it may not name.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { loadContext } from "../../../src/app/load-context.ts";
import { isConfigErrors, withPolicy } from "../../../src/config/load.ts";
import { databaseKey } from "../../../src/core/config/databases.ts";
import { findDatabase } from "../../../src/core/ports/databases.ts";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import { withAwaitedApproval } from "../../../src/dispatch/decide/awaits-approval.ts";
import { postgres } from "../../../src/integrations/postgres/index.ts";
import { openSystems } from "../../../src/integrations/system/open.ts";
import { configWithDatabases, openDatabase } from "../../support/databases.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { startFakeServer } from "./fake-server.ts";

const read = { user: "reader", passwordEnv: "READER" };
const shop = { name: "shop", url: "postgres://DB.test/shop", environment: "production", logins: { read } };
const open = (entry: object, env: Readonly<Record<string, string>> = {}) =>
  openSystems([postgres], configWithDatabases(entry), (name) => ({ READER: "a-password", ...env })[name]);

test("each mistake is named at its key, and a password in the address is not repeated", () => {
  const mistakes: readonly (readonly [object, RegExp])[] = [
    [{ url: "postgres://me:hunter2@db.test/shop" }, /url: Write postgres:\/\/HOST/],
    [{ url: "postgres://db.test/shop?sslmode=disable" }, /url: Write postgres/],
    [{ url: "postgres://db.test:70000/shop" }, /url: Write postgres/],
    [{ url: "postgres://db.test/shop%00options" }, /url: Write postgres/],
    [{ url: `postgres://db.test:\${PORT}/shop` }, /url: Write the port as a number/],
    [{ tls: false }, /tls: TLS can be off only for localhost/],
    [{ url: "postgres://127.0.0.1.db.test/shop", tls: false }, /tls: TLS can be off only/],
    [{ url: "postgres://localhost/shop", tls: false, caFile: "/ca" }, /caFile: It needs TLS/],
    [{ name: "kill" }, /name: “kill” has another meaning/],
    [{ name: "shop" }, /two databases named “shop”/],
    [
      { url: "postgresql://db.test.:5432/shop", environment: "staging" },
      /“shop” has this address in another environment/,
    ],
    [{ workloads: "checkout" }, /workloads: “checkout” is not written as/],
    [{ workloads: ["prodution:shop/cart"] }, /workloads: There is no cluster “prodution”; did you mean/],
    [{ backups: "east:data/shop" }, /backups: There is no cluster “east”/],
    [{ logins: { read: { user: "r" } } }, /logins\.read: Write passwordEnv/],
    [{ logins: { read: { ...read, passwordFile: "/p" } } }, /logins\.read: Keep one/],
    [{ logins: { read: { user: "r", auth: { google: {}, azure: {} } } } }, /auth: .*exactly one/],
    [{ logins: { read, write: read } }, /logins: “read” and “write” have the same user/],
    [{ limits: { read: { timeout: "10m" } } }, /limits\.read: “timeout” is longer/],
    [{ limits: { write: { lockTimeout: "2h" } } }, /lockTimeout: Write more than 0s/],
  ];
  for (const [keys, expected] of mistakes)
    assert.throws(
      () => configWithDatabases(shop, { ...shop, name: "other", ...keys }),
      ({ message }: Error) => expected.test(message) && !message.includes("hunter2"),
      expected.source,
    );
});

test("a database is a server of the system postgres, whose address is its identity", () => {
  const systems = open({ ...shop, name: "postgres", workloads: "production:shop/cart" });
  const found = findDatabase(systems, "Postgres");
  assert.ok(!isRefusal(found));
  assert.deepEqual(found.entry.workloads, [{ cluster: "production", namespace: "shop", name: "cart" }]);
  assert.deepEqual(found.entry.limits.write, {
    timeoutMs: 30_000,
    maxTimeoutMs: 300_000,
    maxRows: 10_000,
    lockTimeoutMs: 2_000,
  });
  const effects = systems.effects.get(databaseKey("postgres"));
  assert.deepEqual([effects?.identity, effects?.clusters], [shop.url, ["production"]]);
  assert.match(JSON.stringify(findDatabase(systems, "postgre")), /Did you mean postgres/);
});

test("Guarantee (secrets): A database's password goes only to the approved address", async () => {
  const [accepted, edited] = [
    configWithDatabases(shop),
    configWithDatabases({ ...shop, url: "postgres://b.test/shop" }),
  ];
  const inForce = withPolicy(edited, accepted.policySource, loadContext);
  assert.ok(!isConfigErrors(inForce));
  assert.equal(inForce.databases[0]?.url, shop.url);
  const file = { offered: async () => ({ source: edited.policySource }), inForce: () => ({ source: {} }) };
  const told = await withAwaitedApproval(file as never, "postgres", refuse("no-such-system", "No.", "None."));
  assert.match(told.message, /“databases” is in the configuration file, and waits for approval/);
});

test("Guarantee (secrets): No database gets one of the bot's own secrets as a password", async (t) => {
  const { entry, heard } = await startFakeServer(t);
  const token = "the-bot-token-of-this-test";
  const env = { SLACK_BOT_TOKEN: token, COPY: token };
  const passwordFile = writeTemporaryFile(t, "password", `${token}\n`);
  for (const source of [{ passwordEnv: "SLACK_BOT_TOKEN" }, { passwordEnv: "COPY" }, { passwordFile }]) {
    const [opened] = open({ ...entry, logins: { read: { user: "r", ...source } } }, env).all;
    assert.match(opened?.withheld ?? "", /is not asked: .* holds the bot's Slack token/);
    assert.equal((await opened?.database?.check("read"))?.step, "settings");
  }
  writeFileSync(passwordFile, "its own");
  const { database } = openDatabase({ ...entry, logins: { read: { user: "r", passwordFile } } }, env);
  writeFileSync(passwordFile, token);
  assert.match((await database.check("read"))?.message ?? "", /holds the bot's Slack token/);
  assert.deepEqual(heard.passwords, []);
});

test("the address of the bot's own store is not asked, however it is written", () => {
  const withheld = (url: string, DATABASE_URL: string) => open({ ...shop, url }, { DATABASE_URL }).all[0]?.withheld;
  assert.match(
    withheld(shop.url, "postgresql://bot:p@db.test:5432/sh%6Fp?sslmode=require") ?? "",
    /the bot's own store/,
  );
  assert.match(withheld("postgres://localhost/shop", "postgres://bot:p@[::1]/shop") ?? "", /the bot's own store/);
  assert.equal(withheld(shop.url, "postgres://bot:p@db.test/countersign"), undefined);
});

test("a password's file is read for each connection, in any encoding and with any line end", async (t) => {
  const { entry, heard } = await startFakeServer(t);
  const passwordFile = writeTemporaryFile(t, "password", "first");
  const { database } = openDatabase({ ...entry, logins: { read: { user: "r", passwordFile } } });
  for (const content of [" pä ss\n", "\uFEFF pä ss\r\n\r\n", Buffer.from("\uFEFF pä ss\r\n", "utf16le")]) {
    writeFileSync(passwordFile, content);
    assert.equal(await database.check("read"), null);
  }
  assert.deepEqual(heard.passwords, [" pä ss", " pä ss", " pä ss"]);
  writeFileSync(passwordFile, "user\nsecret\n");
  assert.match((await database.check("read"))?.message ?? "", /was sent no password .*more than one line\)\.$/);
  assert.throws(() => openDatabase(entry), /database shop has no password for reader: READER is not set/);
  const port = new URL(entry.url).port;
  const withVariable = { ...entry, url: `postgres://127.0.0.1:\${PORT}/shop` };
  assert.equal(await openDatabase(withVariable, { READER: "p\n", PORT: port }).database.check("read"), null);
  assert.equal(heard.passwords.at(-1), "p");
  assert.throws(() => openDatabase(withVariable, { READER: "p", PORT: "1/other" }), /must be set to a port/);
});
