// Tests who may record the restart of a ConfigMap's user, and what is stored.
import assert from "node:assert/strict";
import { test } from "node:test";
import { record } from "../../../src/features/config-maps/record.ts";
import { refusedAs } from "../../commands/make.ts";
import { endLease, halt } from "../../dispatch/execute/stage.ts";
import { stageWatched } from "./watched-request.ts";

const restart = { object: "web", from: "", isDone: false };
const intent = { restart, event: { code: "write.intended", object: "web", says: "Restart it." } };
const done = { restart: { ...restart, isDone: true }, event: { code: "write.done", object: "web", says: "Done." } };

const heldBy = (other) => (stage) => {
  stage.stored = { ...stage.stored, execution: { ...stage.stored.execution, ...other } };
};
const finish = (stage) => {
  stage.stored = { ...stage.stored, state: "done" };
};

for (const [when, happen, code] of [
  ["once another replica holds the request", heldBy({ runner: "r9" }), "request-over"],
  ["under an earlier fence of the same replica", heldBy({ fence: 9 }), "request-over"],
  ["once the request has ended", finish, "request-over"],
  ["once the lease has expired", endLease, "request-over"],
  ["during a halt", halt, "halted"],
])
  test(`no restart is begun ${when}`, async () => {
    const { stage, task, audited } = stageWatched();
    happen(stage);
    assert.match(refusedAs(await record(task, intent)), new RegExp(`^${code}: `));
    assert.deepEqual([stage.stored.execution.restarts, audited], [[], []]);
  });

test("a restart's result replaces its intent, also during a halt and after the lease", async () => {
  const other = { ...restart, object: "mail" };
  const { stage, task } = stageWatched({ restarts: [restart, other] });
  halt(stage);
  endLease(stage);
  await record(task, done);
  assert.deepEqual(stage.stored.execution.restarts, [other, done.restart]);
});

test("an intent that the store does not take is a fault, and is not audited", async () => {
  const { task, audited } = stageWatched();
  task.deps.store.requests.replace = async () => false;
  await assert.rejects(record(task, intent), /changed within its own transaction/);
  assert.deepEqual(audited, []);
});

test("the audit log tells a restart that was not written from one whose outcome is unknown", async () => {
  const { task, audited } = stageWatched();
  for (const known of ["not-written", "unknown"])
    await record(task, { event: { code: "write.failed", object: "web", says: "It failed.", known } });
  assert.deepEqual(audited, ["write.failed refused", "write.failed failed"]);
});

test("a restart is also recorded while a request waits between its own writes", async () => {
  const { stage, task } = stageWatched();
  stage.stored = { ...stage.stored, state: "executing" };
  for (const entry of [intent, done]) await record(task, entry);
  assert.deepEqual(stage.stored.execution.restarts, [done.restart]);
});
