// Tests what becomes of SQL, a command in a pod or another call that is interrupted or held up.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlChange } from "../../../src/changes/drafts/database.ts";
import { execEffect } from "../../../src/core/records/pod-command.ts";
import { recover } from "../../../src/dispatch/execute/recover.ts";
import { object, unanswered } from "./samples.ts";
import { endLease, halt, Stage, summaryOf } from "./stage.ts";

const identity = "https://notices.example";
const notice = { kind: "effect", system: "notices", identity, effect: "notice", on: "board", input: {}, before: null };

/** The change is not yet made, and may be sent only once. */
function staged(change, send) {
  const effect = { retry: "never", readState: async () => "undone", send };
  const effects = { get: () => ({ identity, clusters: [], open: () => effect }) };
  return new Stage({ changes: [change], deps: { effects } });
}

test("a call is not sent if its own checks use up the lease", async () => {
  const at = staged(notice, async (_deadlineMs, _now, checkAgain) => {
    assert.equal(await checkAgain(), null);
    at.now = at.leaseUntil - 1;
    const refusal = await checkAgain();
    return refusal === null ? { kind: "done" } : { kind: "refused", refusal };
  });
  assert.match(summaryOf(await at.apply()), /^failed: .*The checks before it took too long\.$/);
});

test("a command in a pod that got no answer ends as unknown, and says what happened to it", async () => {
  const input = { container: "app", command: ["true"], mode: "exec" };
  const command = { ...notice, effect: execEffect, input, objects: [{ object, labels: {} }] };
  assert.match(summaryOf(await staged(command, async () => unanswered).apply()), /^unknown: .*: no answer\. Check it/);
});

test("SQL that was not begun waits for the end of a halt, and is not taken over", async () => {
  const database = { name: "orders", environment: "production", workloads: [] };
  const sql = { text: "DELETE FROM carts", kind: "write", maxRows: 3, countable: true, timeoutMs: 1_000, tables: [] };
  const at = new Stage({ changes: [sqlChange(database, sql, "r-1")] });
  endLease(at);
  halt(at);
  const { stored } = at;
  assert.deepEqual(await recover(at.acting, stored.id, () => false), { kind: "later", at: at.now + 3_000 });
  assert.equal(at.stored, stored);
});
