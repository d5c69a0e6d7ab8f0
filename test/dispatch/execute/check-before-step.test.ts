// Tests before which steps of a plan the executor asks again whether the request is allowed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applyChanges } from "../../../src/dispatch/execute/apply-changes.ts";
import { held } from "../../approvals/fixtures.ts";
import { before, creation, frozen, live, update, written } from "./samples.ts";
import { Stage, summaryOf } from "./stage.ts";

test("the check of a claim stands for its first write, and for no later one", async () => {
  const at = new Stage({ changes: [update, creation], reads: [live(before)], writes: [written] });
  const input = { holder: held, maySend: async () => frozen, mustLeave: () => false, isJustClaimed: true };

  assert.match(summaryOf(await applyChanges(at.acting, at.stored, input)), /^failed: .*frozen/);
  assert.deepEqual(at.sent, ["PATCH"]);
});

test("a freeze stops a command that has not begun, but not the step that collects the result of a Job", async () => {
  const command = { kind: "effect", effect: "exec", objects: [] };
  const collector = { applyChange: async (_execution, request) => ({ kind: "stepped", request }) };
  const deps = { features: [collector] };

  const begun = new Stage({ changes: [creation, command], known: "written", deps });
  assert.equal(summaryOf(await begun.apply(frozen)), "all-written");
  assert.match(summaryOf(await new Stage({ changes: [command], deps }).apply(frozen)), /^failed: .*frozen/);
});
