// Tests the wait between two writes for a controller to act on the first.
import assert from "node:assert/strict";
import { test } from "node:test";
import { awaitChangeBefore } from "../../../src/dispatch/execute/await-change.ts";
import { held } from "../../approvals/fixtures.ts";
import { minute, start } from "../../approvals/make.ts";
import { after, creation, forbidden, live, unreachable, update } from "./samples.ts";
import { type Script, Stage, summaryOf } from "./stage.ts";

const awaits = { judge: "flux-fetch", expected: { token: "t" } };
const fetched = { ...after, status: { lastHandledReconcileAt: "t", conditions: [{ type: "Ready", status: "True" }] } };

async function wait(script: Script): Promise<{ ended: string; waitedMs: number }> {
  const at = new Stage({ changes: [{ ...update, awaits }, creation], known: "written", ...script });
  const outcome = await awaitChangeBefore(at.acting, at.stored, { index: 1, holder: held, mustLeave: () => false });
  return { ended: outcome === null ? "ready" : summaryOf(outcome), waitedMs: at.now - start };
}

test("the wait lasts until the controller has acted, also through a read without an answer", async () => {
  assert.equal((await wait({ reads: [live(after), unreachable, live(fetched)] })).ended, "ready");
});

test("a controller that does not act is given two minutes", async () => {
  const { ended, waitedMs } = await wait({ cluster: { readToWrite: async () => live(after) } });
  assert.match(ended, /^failed: .*may still act on it/);
  assert.equal(waitedMs, 2 * minute);
});

for (const [what, script, ends] of [
  ["its cluster is no longer configured", { cluster: null }, /^failed: This bot can't check/],
  ["its judge is unknown", { changes: [{ ...update, awaits: { judge: "newer" } }] }, /^failed: This bot can't check/],
  ["its object may not be read", { reads: [forbidden] }, /^failed: The cluster forbids it/],
  ["its object was created again", { reads: [live(fetched, { uid: "u2" })] }, /^failed: .*was deleted/],
] as const)
  test(`the wait for a change fails if ${what}`, async () => {
    assert.match((await wait(script)).ended, ends);
  });
