// Tests what stops an approved read: the last check before it is sent, a cancel and a shutdown.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { refuse } from "../../../src/core/refusal.ts";
import { shutdownReason } from "../../../src/dispatch/execute/verify.ts";
import { interrupted, readOutcome } from "../../../src/features/databases/read/result.ts";
import { runApprovedRead } from "../../../src/features/databases/read/run.ts";
import { HandClock } from "../../support/hand-clock.ts";

const id = "r-4k7m2qx";
const scope = { name: "shop", environment: "production", workloads: [] };
const limits = { read: { maxTimeoutMs: 30_000, maxRows: 10, maxBytes: 1_000 } };
const entry = { ...scope, url: "postgres://db.test/shop", logins: { read: {} }, limits };
const input = { kind: "read", text: "SELECT 1", timeoutMs: 30_000 };
const change = { kind: "effect", effect: "sql", on: "shop", identity: entry.url, database: scope, input };

function run(read, { state = "verifying", blocker = null, clock, signal = new AbortController().signal }) {
  const deps = {
    systems: { instances: () => [{ database: { entry, read } }] },
    store: { requests: { get: async () => ({ id, state, plan: { changes: [change] } }) } },
    checkChangesAllowed: () => blocker,
    clock,
  };
  return runApprovedRead(deps, { id, change, signal });
}

test("a read is not sent once its request has ended, or the audit log is locked", async () => {
  const read = async ({ checkBeforeSend }) => (await checkBeforeSend()) ?? assert.fail("the read was sent");
  const blocker = refuse("audit-unavailable", "The audit log is locked.", "Tell the admin.");
  for (const [facts, message] of [
    [{ state: "cancelled" }, `The read was not run. ${id} has ended. See \`/ops request ${id}\``],
    [{ blocker }, "The read was not run. The audit log is locked. Tell the admin."],
  ])
    assert.deepEqual(await run(read, facts), { kind: "failed", message });
});

test("a cancel stops a running read at once, and a shutdown gives it five more seconds", async () => {
  for (const [reason, stopsAtOnce] of [
    ["cancelled", true],
    [shutdownReason, false],
  ]) {
    const [clock, stop] = [new HandClock(), new AbortController()];
    let isStopped = false;
    const read = async ({ signal }) => {
      await once(signal, "abort");
      isStopped = true;
      return { kind: "aborted" };
    };
    const outcome = run(read, { clock, signal: stop.signal });
    stop.abort(reason);
    clock.advance(4_999);
    await setImmediate();
    assert.equal(isStopped, stopsAtOnce);
    clock.advance(1);
    assert.match((await outcome).message, /^The read was interrupted/);
  }
});

test("a failed read of a SECURITY DEFINER function does not say that nothing was changed", () => {
  for (const [callsDefiner, expected] of [
    [true, /outside the transaction stays/],
    [undefined, /Nothing was changed/],
  ]) {
    const reach = { ...input, format: 2, callsDefiner };
    assert.match(readOutcome({ kind: "lost", sqlState: null, durationMs: 1 }, { reach }).message, expected);
    assert.match(interrupted(reach).message, expected);
  }
});
