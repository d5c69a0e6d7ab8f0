// Tests connections to servers that hang or answer badly.
import assert from "node:assert/strict";
import { once } from "node:events";
import type { Socket } from "node:net";
import { test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { createMessageReader } from "../../../src/integrations/postgres/connection/messages.ts";
import type { QueryError } from "../../../src/integrations/postgres/query-error.ts";
import { openDatabase } from "../../support/databases.ts";
import { keepOnLoopback } from "../../support/only-loopback.ts";
import { useVariables } from "../../support/variables.ts";
import { int32, listen, message, plainEntry, ready, row, startFakeServer } from "./fake-server.ts";

const env = { READER: "a-password" };
const read = { login: "read", withinMs: 10_000 } as const;

test("Guarantee (secrets): A database that offers no TLS gets neither a user nor a password", async (t) => {
  for (const [answer, step] of [
    ["N", "tls"],
    ["S, and more in the clear", "answer"],
    ["HTTP/1.1 400", "answer"],
  ] as const) {
    const [heard, closed] = [[] as Buffer[], Promise.withResolvers()];
    const port = await listen(t, (socket) =>
      socket.on("close", closed.resolve).on("data", (chunk: Buffer) => heard.push(chunk) && socket.write(answer)),
    );
    assert.equal((await openDatabase({ ...plainEntry(port), tls: true }, env).database.check("read"))?.step, step);
    await closed.promise;
    assert.equal(Buffer.concat(heard).length, 8);
  }
});

test("a name that does not resolve, and a login that is not configured, are named", async (t) => {
  t.after(keepOnLoopback().end);
  const { database } = openDatabase({ ...plainEntry(1), url: "postgres://db.test/shop", tls: true }, env);
  assert.equal((await database.check("read"))?.step, "name");
  assert.equal((await database.check("write"))?.message, "Database shop has no login for this (write).");
});

test("no PG variable reaches the server", async (t) => {
  const names = [
    "OPTIONS",
    "REPLICATION",
    "APPNAME",
    "USER",
    "DATABASE",
    "PASSWORD",
    "SSLNEGOTIATION",
    "BINARY",
    "PORT",
  ];
  useVariables(t, { ...Object.fromEntries(names.map((name) => [`PG${name}`, "other"])), PGSSLMODE: "require" });
  const { entry, heard } = await startFakeServer(t);
  assert.equal(await openDatabase(entry, env).connector.withSession({ ...read, requestId: "r-1" }, async () => 1), 1);
  const parameters = "user reader database shop application_name countersign r-1 standard_conforming_strings on";
  assert.equal(heard.startups[0]?.replaceAll("\0", " ").trim(), `${parameters} client_encoding UTF8`);
  assert.deepEqual(heard.passwords, [env.READER]);
  const failure = await openDatabase({ ...entry, logins: { read: { user: "reader" } } }).database.check("read");
  assert.deepEqual([failure?.step, heard.passwords.length], ["password", 1]);
});

test("a broken or endless message ends the statement, and neither the process nor its memory", async (t) => {
  const endless = (type: string) => Buffer.concat([Buffer.from(type), int32(2 ** 31 - 1)]);
  const cases: readonly (readonly [Buffer, QueryError["kind"]])[] = [
    [endless("D"), "too-large"],
    [endless("T"), "lost"],
    [Buffer.concat([Buffer.from("C"), int32(-1)]), "lost"],
    [message("T", Buffer.of(0, 9)), "lost"],
    [Buffer.concat([message("D", Buffer.of(0, 2), int32(-4)), ready]), "lost"],
    [message("R", int32(99)), "lost"],
    [Buffer.concat([...Array(3).fill(message("R", int32(3))), ready]), "lost"],
    [message("H", "\0\0\0"), "lost"],
    [message("E", "C22P02\0Mno end"), "server"],
  ];
  let answer = ready;
  const { entry } = await startFakeServer(t, (socket) => socket.write(answer));
  const { connector } = openDatabase(entry, env);
  for (const [bytes, kind] of cases) {
    answer = bytes;
    await assert.rejects(
      connector.withSession(read, ({ query }) => query("SELECT 1")),
      { kind },
      bytes.toString("hex"),
    );
  }
});

test("messages are the same however they are split, and skipped ones leave no trace", () => {
  const kept = [row("a", ""), message("1"), ready];
  const all = Buffer.concat([kept[0] ?? ready, row("too long"), message("N", "x"), ...kept.slice(1)]);
  for (let size = 1; size <= all.length; size += 1) {
    const delivered: Buffer[] = [];
    const take = createMessageReader({ takesRow: (bytes) => bytes < 12, deliver: (one) => delivered.push(one) });
    for (let start = 0; start < all.length; start += size) take(all.subarray(start, start + size));
    assert.deepEqual(delivered, kept);
  }
});

test("a database that hangs gets four connections for each login, and the others wait or are refused", async (t) => {
  const [stuck, allStuck] = [[] as Socket[], Promise.withResolvers<void>()];
  const { entry, heard } = await startFakeServer(t, (socket) => stuck.push(socket) === 4 && allStuck.resolve());
  const { connector } = openDatabase({ ...entry, logins: { ...entry.logins, monitor: entry.logins.read } }, env);
  const stop = new AbortController();
  const run = () => connector.withSession({ ...read, signal: stop.signal }, ({ query }) => query("SELECT 1"));
  const running = Promise.allSettled(Array.from({ length: 20 }, run));
  await allStuck.promise;
  const refused = await run();
  assert.deepEqual([isRefusal(refused) && refused.code, heard.startups.length], ["busy", 4]);
  assert.equal(await connector.check("monitor"), null);
  stop.abort();
  await Promise.all(stuck.map((socket) => once(socket, "close")));
  const ends = (await running).map((end) => (end.status === "rejected" ? end.reason.kind : isRefusal(end.value)));
  assert.deepEqual(ends, [...Array(4).fill("aborted"), ...Array(16).fill(true)]);
  assert.equal(await connector.check("read"), null);
});
