// Tests when the transaction of a write sends COMMIT, and how it ends otherwise.
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildInput } from "../../../../src/commands/databases/sql/input.ts";
import { readFacts } from "../../../../src/integrations/postgres/inspect/facts.ts";
import { QueryError } from "../../../../src/integrations/postgres/query-error.ts";
import { runWrite } from "../../../../src/integrations/postgres/write/run.ts";
import { shop } from "../../../commands/databases/shop.ts";
import { statements } from "../statements/read.ts";
import { orders, scriptedServer, serverRun } from "./scripted-server.ts";

const update = "UPDATE orders SET n = 1 WHERE id = 2";
const updated = (rows) => [orders.id, "public.orders", "f", "0", String(rows), "0"];
const catalogChanged = ["1259", "pg_catalog.pg_class", "t", "0", "1", "0"];

/** The plan for at most two rows, with what the catalog says before the write. */
async function plan(text, server) {
  const request = { login: "write", text, statements: await statements(text) };
  const read = (session) => readFacts(session, request, ["public"]);
  const { tables, effects, definitions } = await scriptedServer(server).connector.withSession({}, read);
  return { ...buildInput(shop, { source: { text }, maxRows: 2 }, request.statements), tables, effects, definitions };
}

/** `before` is the server at the start, and `after` is what the statement changes on it. */
async function write({ text = update, before = {}, after = {}, onStatement = () => {}, objection = null, ...job }) {
  const sql = await plan(text, { table: before.table ?? orders });
  const { connector, sent } = scriptedServer(before, (one) => {
    onStatement(one);
    return one === text ? after : undefined;
  });
  let checked = null;
  const beforeCommit = async (transaction, changed) => {
    checked = { transaction, changed };
    return objection;
  };
  const usual = { requestId: "r-1", sql, clock: { now: () => 0 }, idleLimitMs: 10_000, beforeCommit };
  return { end: await runWrite(connector, { ...usual, ...job }), sent, checked };
}

function assertCommitted({ end, sent }) {
  assert.deepEqual([end, sent.at(-1)], [{ kind: "committed", returned: [] }, "COMMIT"]);
}

function assertRolledBack({ end, sent }, cause) {
  assert.deepEqual(end, { kind: "rolled-back", cause });
  assert.ok(!sent.includes("COMMIT"));
}

const failing = (part, error) => (text) => {
  if (text.includes(part)) throw error;
};

test("a write within its bound commits on one connection, after its caller has got its id and its counts", async () => {
  const written = await write({ after: { counts: [updated(2)] } });
  assertCommitted(written);
  assert.deepEqual(written.checked, {
    transaction: { ...serverRun, id: "812" },
    changed: { total: 2, tables: [{ table: "public.orders", inserted: 0, updated: 2, deleted: 0 }] },
  });
});

test("a write beyond its bound is rolled back", async () => {
  const changed = { total: 3, tables: [{ table: "public.orders", inserted: 0, updated: 3, deleted: 0 }] };
  assertRolledBack(await write({ after: { counts: [updated(3)] } }), { kind: "too-many-rows", changed });
});

test("what earlier transactions of the connection changed does not count", async () => {
  const earlier = [catalogChanged, ["16500", "public.items", "f", "9", "0", "0"]];
  const written = await write({
    before: { counts: [...earlier, updated(5)] },
    after: { counts: [...earlier, updated(6)] },
  });
  assertCommitted(written);
  assert.deepEqual(written.checked.changed.tables, [{ table: "public.orders", inserted: 0, updated: 1, deleted: 0 }]);
});

test("nothing is sent to a standby", async () => {
  const { end, sent } = await write({ before: { isStandby: true } });
  assert.deepEqual([end, sent], [{ kind: "not-started", message: "The address of shop leads to a standby." }, []]);
});

test("no statement runs as a superuser, or where changed rows are not counted", async () => {
  for (const [before, cause] of [
    [{ isSuperuser: "on" }, { kind: "refused", message: "Its login is a superuser, as whom the bot runs no SQL." }],
    [{ trackCounts: "off" }, { kind: "not-counted" }],
  ]) {
    const written = await write({ before });
    assertRolledBack(written, cause);
    assert.ok(!written.sent.includes(update));
  }
});

test("a write that turns the counting off is rolled back", async () => {
  assertRolledBack(await write({ after: { trackCounts: "off" } }), { kind: "not-counted" });
});

test("a transaction without an id is rolled back, since nobody could ask about it later", async () => {
  assertRolledBack(await write({ before: { transactionId: null } }), { kind: "lost" });
});

test("a write is rolled back if its caller objects before COMMIT", async () => {
  const message = "Changes are halted.";
  assertRolledBack(await write({ objection: message }), { kind: "refused", message });
});

test("no further statement is sent once the time limit is used up", async () => {
  const second = "DELETE FROM orders WHERE id = 3";
  let now = 0;
  const onStatement = (text) => {
    if (text === update) now += shop.limits.write.timeoutMs;
  };
  const written = await write({ text: `${update}; ${second}`, clock: { now: () => now }, onStatement });
  assertRolledBack(written, { kind: "timeout" });
  assert.ok(!written.sent.includes(second));
});

test("a statement that fails rolls back with the cause of its failure", async () => {
  const duplicate = new QueryError("server", { sqlState: "23505", serverMessage: { message: "duplicate key" } });
  for (const [error, cause] of [
    [new QueryError("timeout"), { kind: "timeout" }],
    [new QueryError("lost"), { kind: "lost" }],
    [new QueryError("aborted"), { kind: "stopped" }],
    [duplicate, { kind: "error", sqlState: "23505", line: 1, serverText: "ERROR: duplicate key" }],
  ])
    assertRolledBack(await write({ onStatement: failing(update, error) }), cause);
});

test("a fault of the bot is thrown, and does not pass for an answer of the database", async () => {
  const fault = new TypeError("a fault");
  await assert.rejects(write({ onStatement: failing(update, fault) }), fault);
});

test("a write commits on a hosted server that refuses to tell its system id", async () => {
  const written = await write({ onStatement: failing("pg_control_system", new QueryError("server")) });
  assertCommitted(written);
  assert.equal(written.checked.transaction.systemId, null);
});

const [ddl, withCode] = ["ALTER TABLE orders ADD note text", "REFRESH MATERIALIZED VIEW orders"];

test("after code or DDL the connection is closed without ROLLBACK, so that a pooler drops it", async () => {
  for (const [text, isKept] of [
    [update, true],
    [ddl, false],
    [withCode, false],
  ]) {
    const { end, sent } = await write({ text, objection: "Changes are halted." });
    assert.deepEqual([end.kind, sent.includes("ROLLBACK")], ["rolled-back", isKept], text);
  }
});

test("only code and DDL have their session reset before COMMIT", async () => {
  for (const [text, isReset] of [
    [update, false],
    [ddl, true],
    [withCode, true],
  ]) {
    const written = await write({ text });
    assertCommitted(written);
    const resets = written.sent.some((one) => one.includes("RESET ALL"));
    assert.equal(resets, isReset, text);
  }
});

const locks = [
  ["public.archive", "f", "t"],
  ["public.remote", "t", "f"],
];

test("DDL by a function is rolled back, and names the tables that it locked exclusively", async () => {
  const written = await write({ after: { counts: [catalogChanged], locks } });
  assertRolledBack(written, { kind: "ddl", names: ["public.archive"] });
});

test("approved DDL and TRUNCATE may change the catalog", async () => {
  const after = { counts: [catalogChanged], locks: [["public.orders", "f", "t"]] };
  assertCommitted(await write({ text: "DROP TABLE orders", after: { ...after, table: null } }));
  assertCommitted(await write({ text: "TRUNCATE orders", after }));
});

test("a write to a foreign table commits only if the plan showed one", async () => {
  assertRolledBack(await write({ after: { locks } }), { kind: "foreign-table", names: ["public.remote"] });
  const before = { table: { ...orders, kind: "f" } };
  assertCommitted(await write({ before, after: { locks: [["public.orders", "t", "f"]] } }));
});

const secured = { ...orders, hasRowSecurity: true };
const schemaChanged = { kind: "schema-changed", added: ["Row security on public.orders can hide rows"] };

test("a write is rolled back if a migration made it reach more than was approved", async () => {
  assertRolledBack(await write({ after: { table: secured } }), schemaChanged);
});

test("under a stricter isolation a second connection must look for a migration", async () => {
  const [before, after] = [{ isolation: "repeatable read" }, { committedTable: secured }];
  assertRolledBack(await write({ before: { ...before, freeConnections: 2 }, after }), schemaChanged);
  const message = "Its isolation level needs a second connection for a check. No connection is free.";
  assertRolledBack(await write({ before }), { kind: "refused", message });
});
