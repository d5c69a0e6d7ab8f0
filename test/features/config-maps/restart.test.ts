// Tests that a ConfigMap's user is restarted once, and only while the request may write.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fullName } from "../../../src/core/kube/kube.ts";
import { writeDeadlineMs } from "../../../src/dispatch/execute/context.ts";
import { restartOnce } from "../../../src/features/config-maps/restart.ts";
import { makePolicy } from "../../approvals/make.ts";
import { refusedAs } from "../../commands/make.ts";
import { freeze, halt } from "../../dispatch/execute/stage.ts";
import { stageWatched, workload } from "./watched-request.ts";

const web = workload("web");
const intended = { object: fullName(web), from: "", isDone: false };

test("a restart that was recorded but has not arrived is sent again", async () => {
  const { stage, task, audited } = stageWatched({ restarts: [intended] });
  await restartOnce(task, web);
  assert.deepEqual(stage.sent, ["PATCH"]);
  assert.deepEqual(audited, ["write.intended ok", "write.done ok"]);
});

test("a finished restart is not repeated, even if the workload was rolled back since", async () => {
  const { stage, task, audited } = stageWatched({ restarts: [{ ...intended, isDone: true }] });
  assert.equal(await restartOnce(task, web), "");
  assert.deepEqual([stage.sent, audited], [[], []]);
});

test("nothing is restarted once the policy no longer allows the request", async () => {
  const { stage, task, audited } = stageWatched({ deps: { policy: () => makePolicy([]) } });
  assert.match(refusedAs(await restartOnce(task, web)), /^no-rule: /);
  assert.deepEqual([stage.sent, audited], [[], []]);
});

for (const [event, code] of [
  [halt, /^halted: /],
  [freeze, /^frozen: /],
])
  test(`a ${event.name} that begins after the intent stops the restart, and is given as the reason`, async () => {
    const { stage, task, audited } = stageWatched();
    stage.afterCommit = () => event(stage);
    assert.match(refusedAs(await restartOnce(task, web)), code);
    assert.deepEqual([stage.sent, audited], [[], ["write.intended ok", "write.failed refused"]]);
  });

test("a restart that could outlast the lease is not sent", async () => {
  const { stage, task } = stageWatched();
  stage.now = stage.leaseUntil - writeDeadlineMs + 1;
  assert.match(refusedAs(await restartOnce(task, web)), /^busy: /);
  assert.deepEqual(stage.sent, []);
});
