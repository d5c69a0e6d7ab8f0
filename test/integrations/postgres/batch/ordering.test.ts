// Tests that batches go on from a stored key only while the table orders its keys as it did then.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runBatches } from "../../../../src/integrations/postgres/batch/run.ts";
import { tableChanged } from "../../../../src/integrations/postgres/batch/schema.ts";
import { readFacts } from "../../../../src/integrations/postgres/inspect/facts.ts";
import { statements } from "../statements/read.ts";
import { orders, scriptedServer, serverRun } from "../write/scripted-server.ts";

const text = "UPDATE orders SET n = 1";
const ordering = "16400 1/25/100";
const table = {
  ...orders,
  ids: [orders.id],
  ruleEvents: [],
  selfReferenced: [],
  keys: [{ columns: ["id"], ordering }],
};

/** Adds the answers that only a batch needs. Its statement finds no row. */
const forBatches = (session) => ({
  ...session,
  async query(sent) {
    const answer = await session.query(sent);
    if (sent.includes("selfReferenced")) return { ...answer, rows: [[JSON.stringify(table)]] };
    return answer.tag === "UPDATE" ? { ...answer, tag: "UPDATE 0" } : answer;
  },
});

async function runFrom(position) {
  const { connector, sent } = scriptedServer();
  const request = { login: "write", text, statements: await statements(text) };
  const read = (session) => readFacts(session, request, ["public"]);
  const { tables, effects, definitions } = await connector.withSession({}, read);

  const withSession = (options, work) => connector.withSession(options, (session) => work(forBatches(session)));
  const job = {
    requestId: "r-1",
    sql: { text, kind: "write", maxRows: 10, timeoutMs: 5_000, countable: true, tables, effects, definitions },
    plan: { table: orders.name, key: ["id"], timeoutMs: 5_000 },
    rows: 5,
    clock: { now: () => 0 },
    idleLimitMs: 10_000,
    beforeCommit: async () => null,
    afterCommit: async () => {},
    ...position,
  };
  const end = await runBatches({ ...connector, withSession }, job);
  return { end, hasCommitted: sent.includes("COMMIT") };
}

/** After a batch of the same request, and at the rest of another one. */
function positionsWith(storedOrdering) {
  const rest = { reached: ["e"], last: ["h"], ordering: storedOrdering, ownRows: 5 };
  const done = { ...rest, count: 1, changed: { total: 5, tables: [] }, transaction: { ...serverRun, id: "811" } };
  return [{ done }, { done: null, rest }];
}

test("a first batch commits, and so does a later one in an unchanged table", async () => {
  for (const position of [{ done: null }, ...positionsWith(ordering)])
    assert.deepEqual(await runFrom(position), { end: { kind: "finished" }, hasCommitted: true });
});

test("a batch is rolled back if its key has another collation than when the position was stored", async () => {
  const end = { kind: "rolled-back", cause: tableChanged };
  for (const position of positionsWith("16400 1/25/950"))
    assert.deepEqual(await runFrom(position), { end, hasCommitted: false });
});
