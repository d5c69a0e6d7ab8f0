// Tests when an approved read is not sent, when its rows are dropped, and how its failures are named.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../../src/core/refusal.ts";
import { QueryError } from "../../../../src/integrations/postgres/query-error.ts";
import { runRead } from "../../../../src/integrations/postgres/read/run.ts";
import { scriptedConnector } from "../scripted-connector.ts";

const [settings, statement, afterwards] = [/is_superuser/, /FROM orders/, /txid_current_if_assigned/];

async function read(script = [], blocker = null) {
  const { connector, wasSent } = scriptedConnector([
    ...script,
    [settings, { rows: [["off"]] }],
    [statement, { rows: [["7"]] }],
    [afterwards, { rows: [["on", null]] }],
  ]);
  const end = await runRead(connector, {
    text: "SELECT id FROM orders",
    values: [],
    requestId: "r-4k7m2qx",
    timeoutMs: 30_000,
    lockTimeoutMs: 5_000,
    maxRows: 10,
    maxBytes: 1_000,
    checkBeforeSend: async () => blocker,
  });
  return { end, isSent: wasSent(statement) };
}

test("a read that the last check refuses is not sent", async () => {
  const refusal = refuse("request-over", "r-4k7m2qx has ended.", "See `/ops request r-4k7m2qx`");
  assert.deepEqual(await read([], refusal), { end: refusal, isSent: false });
});

test("a read is not sent as a superuser, or outside a transaction", async () => {
  for (const [answer, message] of [
    [{ rows: [["on"]] }, "The reading login of database shop is a superuser."],
    [new QueryError("lost"), "Database shop began no transaction: the connection to the database was lost."],
  ]) {
    const { end, isSent } = await read([[settings, answer]]);
    assert.deepEqual([end.code, end.message, isSent], ["target-unreachable", message, false]);
  }
});

test("a read gives its rows only if its transaction is still read-only and has written nothing", async () => {
  assert.deepEqual((await read()).end.result.rows, [["7"]]);
  for (const row of [
    ["off", null],
    ["on", "731"],
  ]) {
    const { end } = await read([[afterwards, { rows: [row] }]]);
    assert.deepEqual([end.kind, end.result], ["left-read-only", undefined], String(row));
  }
});

test("a read that is cut at the limit on bytes keeps its rows, although its connection is closed", async () => {
  const { end } = await read([
    [statement, { rows: [["7"]], cutBy: "bytes" }],
    [afterwards, new QueryError("lost", { wasSent: false })],
  ]);
  assert.deepEqual([end.result.rows, end.result.cutBy], [[["7"]], "bytes"]);
});

test("a failed read says whether it timed out, was broken off, lost its connection or waited for a lock", async () => {
  for (const [error, kind] of [
    [new QueryError("timeout"), "timeout"],
    [new QueryError("aborted"), "aborted"],
    [new QueryError("lost"), "lost"],
    [new QueryError("server", { sqlState: "55P03" }), "lock"],
    [new QueryError("server", { sqlState: "22012" }), "error"],
  ])
    assert.equal((await read([[statement, error]])).end.kind, kind);
});

test("a fault of the bot is thrown, and not reported as the database's error", async () => {
  const fault = new Error("a fault");
  for (const step of [settings, statement]) await assert.rejects(read([[step, fault]]), fault);
});
