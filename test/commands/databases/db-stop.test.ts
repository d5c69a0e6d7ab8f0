// Tests that `db cancel` and `db kill` plan to stop only the work that was meant.
import assert from "node:assert/strict";
import { test } from "node:test";
import { planStop } from "../../../src/commands/databases/db/stop.ts";

const [connected, started, later] = ["00", "05", "09"].map((minute) => `2026-01-01T10:${minute}:00.000001Z`);

const session = (more = {}) => ({
  pid: 41,
  kind: "client",
  isHere: true,
  user: "shop",
  application: "",
  address: null,
  state: "active",
  stateMs: 60_000,
  transactionMs: 60_000,
  lockWait: null,
  isSuperuser: false,
  maySignal: true,
  connectedAt: connected,
  queryStartedAt: started,
  transactionStartedAt: started,
  ...more,
});

function planCancel(sessions, more = {}) {
  const database = {
    entry: { name: "shop", environment: "production", workloads: [] },
    monitor: { readSessions: async () => ({ sessions, showQuery: async () => null }) },
  };
  return planStop({ instances: () => [{ database }] }, { effect: "cancel-query", database: "shop", pid: 41, ...more });
}

test("a plan names the running query of the session with the typed pid", async () => {
  const { changes } = await planCancel([session({ pid: 40, queryStartedAt: later }), session()]);
  assert.deepEqual(changes?.[0].input, { pid: 41, connected, started });
});

for (const [what, more, code, message] of [
  ["a session of another database", { isHere: false }, "no-such-target", /has no session 41/],
  ["a superuser's session", { isSuperuser: true }, "target-refuses", /is a superuser's/],
  ["an idle session", { state: "idle" }, "already-so", /runs no query/],
])
  test(`a cancel in ${what} is refused`, async () => {
    const refusal = await planCancel([session(more)]);
    assert.equal(refusal.code, code);
    assert.match(refusal.message, message);
  });

test("neither a button nor an approval moves on to a later session or query with the same pid", async () => {
  const { changes: approved } = await planCancel([session()]);
  for (const meant of [{ connected, started }, { approved }]) {
    assert.deepEqual((await planCancel([session()], meant)).changes, approved);
    for (const [more, message] of [
      [{ connectedAt: later, queryStartedAt: later }, "That session has ended. Another one has the pid 41 now."],
      [{ queryStartedAt: later }, "That query of session 41 has ended, so nothing is stopped."],
    ]) {
      const refusal = await planCancel([session(more)], meant);
      assert.deepEqual([refusal.code, refusal.message], ["no-such-target", message]);
    }
  }
});
