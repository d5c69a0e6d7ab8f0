// Tests how a query or a session is signalled, and how the bot reads back that it has ended.
import assert from "node:assert/strict";
import { test } from "node:test";
import { followStop, readStopState, sendStop } from "../../../../src/integrations/postgres/monitor/stop.ts";
import { QueryError } from "../../../../src/integrations/postgres/query-error.ts";
import { scriptedConnector } from "../scripted-connector.ts";

const input = { pid: 41, connected: "2026-01-01T10:00:00.000001Z", started: "2026-01-01T10:05:00.000001Z" };
const kill = (connector) => ({ connector, effect: "kill-session", input, requestId: "r-4k7m2qx" });
const signal = /pg_terminate_backend/;

function showing(...rows) {
  const columns = ["is_hidden", "is_session", "is_same_work"].map((name) => ({ name, typeOid: 16 }));
  return kill(scriptedConnector([[/pg_stat_activity/, { columns, rows }]]).connector);
}

test("a session counts as killed only if its pid is free or belongs to another session", async () => {
  assert.equal(await readStopState(showing()), "done");
  assert.equal(await readStopState(showing(["f", "f", "f"])), "done");
  assert.equal(await readStopState(showing(["f", "t", "t"])), "undone");
  assert.equal(await readStopState(showing(["f", "t", "f"])), "other");
});

test("a session that the login can't see does not count as killed", async () => {
  const { code, hint } = await readStopState(showing(["t", null, null]));
  assert.deepEqual([code, hint], ["target-refuses", "Admin: grant it pg_monitor."]);
});

test("a kill reaches its goal when the session is gone, and not while it is connected", async () => {
  const follow = (stop) => {
    const timeUp = new AbortController();
    return followStop(stop, timeUp.signal, undefined, { clock: { wait: async () => timeUp.abort() } });
  };
  assert.deepEqual(await follow(showing()), { kind: "reached", message: "Session 41 has ended." });
  assert.deepEqual(await follow(showing(["f", "t", "t"])), {
    kind: "aborted",
    message: "session 41 is still connected",
  });
});

test("no signal is sent if its transaction did not begin", async () => {
  const { connector, wasSent } = scriptedConnector([[/search_path/, new QueryError("timeout")]]);
  const { kind, refusal } = await sendStop(kill(connector), 1_000);
  assert.deepEqual([kind, refusal?.code, wasSent(signal)], ["refused", "target-unreachable", false]);
});

for (const [what, answer, kind, code] of [
  ["a signal that the server confirms is done", { rows: [["t"]] }, "done"],
  ["a signal for work that has ended is refused", { rows: [] }, "refused", "no-such-target"],
  [
    "a signal without the right to it is refused",
    new QueryError("server", { sqlState: "42501" }),
    "refused",
    "target-refuses",
  ],
  ["a signal whose answer is lost has an unknown outcome", new QueryError("lost"), "unknown"],
  [
    "a signal that was never sent is refused",
    new QueryError("lost", { wasSent: false }),
    "refused",
    "target-unreachable",
  ],
])
  test(what, async () => {
    const outcome = await sendStop(kill(scriptedConnector([[signal, answer]]).connector), 1_000);
    assert.deepEqual([outcome.kind, outcome.refusal?.code], [kind, code]);
  });

test("a fault of the bot is thrown, and not reported as a signal that was never sent", async () => {
  const fault = new Error("a fault");
  await assert.rejects(sendStop(kill(scriptedConnector([[signal, fault]]).connector), 1_000), fault);
});
