// Tests that the card's button, a cancel and a restore follow the kind of a running request.
import assert from "node:assert/strict";
import { test } from "node:test";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { endAfterRestore } from "../../src/approvals/lifecycle/restored.ts";
import { kindOfChange } from "../../src/changes/kinds/index.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { buttonParts } from "../../src/dispatch/render/card-buttons.ts";
import { asker, context, executing, verifying, written } from "../approvals/fixtures.ts";
import { start } from "../approvals/make.ts";

const [object] = executing().plan.changes;
const effect = { kind: "effect", system: "shop", effect: "sql", on: "shop", input: { kind: "read" } };
const sql = (input: object) => ({ ...effect, database: {}, input: { tables: [], countable: true, ...input } });
const command = (mode: string) => ({ ...effect, effect: "exec", objects: [object], input: { mode } });
const pullRequest = { kind: "commit", delivery: "pullRequest" };
const batches = sql({ kind: "write", batches: {} });

const writing = (...changes: object[]) => ({ ...executing(), plan: { ...executing().plan, changes } });
const watched = (...changes: object[]) => ({ ...verifying(), plan: { ...verifying().plan, changes } });

function proposed(changes: object[], commit: object = {}) {
  const request = watched(...changes);
  return { ...request, execution: { ...request.execution, steps: [{ ...written, state: "proposed" }], commit } };
}

const tooLate = "execution-started";

for (const [what, request, label, cancelled, restored] of [
  ["an object being written", writing(object), undefined, tooLate, "unknown"],
  ["a written object", watched(object), "Stop watching", "superseded", "unconfirmed"],
  ["an effect that is only named sql", watched(effect), "Stop watching", "superseded", "unconfirmed"],
  ["a read", watched(sql({ kind: "read" })), "Cancel", "cancelled", "failed"],
  ["a read being sent", writing(sql({ kind: "read" })), undefined, tooLate, "failed"],
  ["a transaction", writing(sql({ kind: "write" })), "Cancel and roll back", "cancelled", "unknown"],
  ["batches", writing(batches), "Stop the batches", "executing", "unknown"],
  ["finished batches", watched(batches), "Stop watching", "already-so", "unconfirmed"],
  ["maintenance", writing(sql({ kind: "ddl", maintenance: {} })), "Stop", "executing", "unknown"],
  ["a command", watched(command("exec")), "Stop watching", "unknown", "unknown"],
  ["a command after its Job", watched(object, command("job")), "Stop the Job", "unknown", "unknown"],
  ["a pull request", proposed([pullRequest]), "Cancel", "cancelled", "unknown"],
  ["a pull request being merged", proposed([pullRequest], { sentAt: start }), "Cancel", "superseded", "unknown"],
  [
    "a pull request after a write",
    proposed([object, pullRequest]),
    "Close the pull request",
    "superseded",
    "unconfirmed",
  ],
  ["a runbook", watched({ kind: "procedure" }), "Progress", "superseded", "unconfirmed"],
  ["a kind of a later version", watched({ kind: "later" }), "Stop watching", "superseded", "unconfirmed"],
] as const)
  test(`the button, a cancel and a restore of ${what}`, () => {
    const [row] = buttonParts({ request, progress: null, undoCommand: null });
    const result = step(request, { kind: "cancel", by: asker, reason: null }, context());

    assert.equal(row?.buttons.at(-1).label, label);
    assert.equal(isRefusal(result) ? result.code : result.request.state, cancelled);
    assert.equal(endAfterRestore(request, start).request.state, restored);
  });

test("a rollback supersedes the wait for a rollout, but not for a command", () => {
  const supersede = (request) =>
    step(request, { kind: "supersede", verb: "rollback", request: "r-2222222" }, context());
  assert.equal(supersede(watched(object)).request.state, "superseded");
  assert.equal(supersede(watched(object, command("job"))).code, "target-locked");
});

test("a command that was not sent yet is never said to be running", () => {
  const request = writing({ ...object, isAwaited: true }, command("job"));
  const waiting = { ...request, execution: { ...request.execution, steps: [written] } };
  assert.equal(step(waiting, { kind: "cancel", by: asker, reason: null }, context()).request.state, "superseded");

  const pending = { ...request, state: "pending", execution: null };
  assert.match(endAfterRestore(pending, start).request.says, /^It does not run/);
});

test("after a restore, only batches are said to be partly done", () => {
  assert.match(endAfterRestore(writing(batches), start).request.says, /may be partly or fully done/);
  assert.match(endAfterRestore(writing(sql({ kind: "write" })), start).request.says, /^It does not run/);
});

test("the drift of SQL names only what it reaches newly", () => {
  const [before, after] = [sql({ effects: ["trigger a"] }), sql({ effects: ["trigger a", "trigger b"] })];
  assert.deepEqual(kindOfChange(after).drift(before, after), ["reaches more: trigger b"]);
});
