// Tests which changes of a claimed request are sent, skipped or sent again, and what stops them.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PreviewedChange } from "../../../src/core/records/object-change.ts";
import { asker } from "../../approvals/fixtures.ts";
import {
  after,
  before,
  conflict,
  creation,
  eviction,
  frozen,
  inRun,
  live,
  refused,
  unanswered,
  unapproved,
  update,
  written,
} from "./samples.ts";
import { endLease, halt, meanwhile, Stage, shutDown, summaryOf, takeOver, verbsPlanning } from "./stage.ts";

const unchanged = live(before);
const renewed = { kind: "turned-away", afterMs: 0 } as const;

for (const known of ["written", "found-done", "proposed"] as const)
  test(`a change that is recorded as ${known} is skipped, and the next one is sent`, async () => {
    const at = new Stage({ changes: [update, creation], known, reads: [null], writes: [written] });
    assert.equal(summaryOf(await at.apply()), "all-written");
    assert.deepEqual(at.sent, ["POST"]);
    assert.deepEqual(at.steps, [known, "written"]);
  });

for (const known of ["changed", "refused"] as const)
  test(`a change that was recorded as ${known} before an interruption still fails the request`, async () => {
    const at = new Stage({ known });
    assert.equal(summaryOf(await at.apply()), "failed: As recorded.");
    assert.deepEqual(at.steps, [known]);
  });

test("a runner that shuts down begins no further change", async () => {
  const at = new Stage({ changes: [update, creation], reads: [unchanged], writes: [meanwhile(shutDown, written)] });
  assert.equal(summaryOf(await at.apply()), "left");
  assert.deepEqual(at.steps, ["written"]);
});

const awaited: PreviewedChange = { ...update, awaits: { judge: "flux-fetch", expected: {} } };

test("a change is not sent if the one that it waits for has failed, and the result counts what was written", async () => {
  const at = new Stage({ changes: [awaited, creation], known: "written", reads: [null] });
  assert.match(summaryOf(await at.apply()), /^failed: 1 of 2 changes were written, 1 were not\. \S+ was deleted\.$/);
});

test("a runner that loses the request while it waits between two changes says nothing about the next", async () => {
  const at = new Stage({ changes: [awaited, creation], known: "written" });
  takeOver(at);
  assert.match(summaryOf(await at.apply(frozen)), /^lost: Another replica/);
});

test("a change that has become forbidden is not begun", async () => {
  const at = new Stage();
  assert.equal(summaryOf(await at.apply(frozen)), "failed: Nothing was written. Stopped: Changes there are frozen.");
  assert.deepEqual(at.steps, []);
});

test("a feature can stop a change before it is begun", async () => {
  const applyChange = async () => ({ kind: "stopped", outcome: "failed", message: "Not ready." }) as const;
  const at = new Stage({ deps: { features: [{ name: "gate", applyChange }] } });
  assert.equal(summaryOf(await at.apply()), "failed: Not ready.");
});

test("no change is sent after one that the cluster refused", async () => {
  const at = new Stage({ changes: [update, creation], reads: [unchanged], writes: [refused] });
  assert.match(summaryOf(await at.apply()), /^failed: Stopped at .*forbids it\. Ask its admin\. Nothing was written/);
  assert.deepEqual(at.steps, ["refused"]);
});

test("a change keeps the role of its verb unless it names another", async () => {
  const changes = [update, { ...update, role: "sync" }];
  const at = new Stage({ changes, reads: [unchanged, unchanged], writes: [written, written] });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual(at.callers, [{ kind: "person", person: asker, role: "sync" }]);
});

test("a halt before the intent is recorded says that nothing was written", async () => {
  const at = new Stage();
  halt(at);
  assert.match(summaryOf(await at.apply()), /^failed: Nothing was written\. Stopped: .*halted/);
  assert.deepEqual(at.steps, []);
});

test("a halt after the intent is recorded stops the call, and the step says so", async () => {
  const at = new Stage({ reads: [meanwhile(halt, unchanged)] });
  assert.match(summaryOf(await at.apply()), /^failed: Nothing was written\. Stopped: .*halted/);
  assert.deepEqual(at.steps, ["refused"]);
});

test("nothing is sent under a lease that ended while the object was read", async () => {
  const at = new Stage({ reads: [meanwhile(endLease, unchanged)] });
  assert.equal(summaryOf(await at.apply()), "lost: the lease ran out before the call was sent");
  assert.deepEqual(at.steps, ["not-started"]);
});

test("a lease that has nearly ended while the object was read is renewed, and the call is sent", async () => {
  const slowly = (at: Stage): void => {
    at.now = at.leaseUntil - 1;
  };
  const at = new Stage({ changes: [creation], reads: [meanwhile(slowly, null)], writes: [written] });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual(at.sent, ["POST"]);
});

test("a change in a cluster that is no longer configured fails", async () => {
  const at = new Stage({ cluster: null });
  assert.equal(summaryOf(await at.apply()), "failed: Cluster production is no longer configured.");
});

for (const answer of [written, refused, unanswered])
  test(`a runner that was replaced during its call records nothing: ${answer.kind}`, async () => {
    const at = new Stage({ reads: [unchanged], writes: [meanwhile(takeOver, answer)] });
    assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
    assert.deepEqual(at.steps, ["intended"]);
  });

test("a pod that has gone by itself is not evicted", async () => {
  const at = new Stage({ changes: [eviction], reads: [null] });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual([at.steps, at.sent], [["found-done"], []]);
});

test("a call without an answer that turns out to have landed is not sent again", async () => {
  const at = new Stage({ reads: [unchanged, live(after)], writes: [unanswered] });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual([at.steps, at.sent], [["found-done"], ["PATCH"]]);
});

test("a runner that shuts down leaves a call without an answer to the next one", async () => {
  const at = new Stage({ reads: [unchanged], writes: [meanwhile(shutDown, unanswered)] });
  assert.equal(summaryOf(await at.apply()), "left");
  assert.deepEqual(at.steps, ["unknown"]);
});

test("a call that did not land is not sent again once it is forbidden", async () => {
  const at = new Stage({ known: "intended", reads: [unchanged], writes: [written] });
  assert.match(summaryOf(await at.apply(frozen)), /^failed: .*Not sent again: Changes there are frozen/);
  assert.deepEqual(at.sent, ["fence"]);
});

test("a creation whose name is taken by its own late first call is found done", async () => {
  const reads = [null, null, live(after), live(after)];
  const at = new Stage({ changes: [creation], known: "intended", request: inRun, reads });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual([at.steps, at.sent], [["found-done"], []]);
});

test("a call is sent again at once with a renewed credential", async () => {
  const at = new Stage({ reads: [unchanged, unchanged], writes: [renewed, written] });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual(at.sent, ["PATCH", "PATCH"]);
});

test("a rejected call is not sent again by a runner that shuts down", async () => {
  const at = new Stage({ reads: [unchanged], writes: [meanwhile(shutDown, renewed)] });
  assert.equal(summaryOf(await at.apply()), "left");
});

test("a runner whose lease ended during a rejected call writes nothing more, not even a fence", async () => {
  const writes = [written, meanwhile(endLease, renewed)];
  const at = new Stage({ known: "intended", reads: [unchanged, unchanged], writes });
  assert.match(summaryOf(await at.apply()), /^lost: The lease of r1 .* expired/);
  assert.deepEqual(at.sent, ["fence", "PATCH"]);
});

test("a call is given up if the server rejects each new credential", async () => {
  const writes = Array.from({ length: 11 }, () => renewed);
  const at = new Stage({ reads: writes.map(() => unchanged), writes });
  assert.match(summaryOf(await at.apply()), /^failed: .*kept rejecting the bot's credentials/);
});

test("after a conflict, a change that still means the same is sent again", async () => {
  const at = new Stage({ reads: [unchanged, unchanged], writes: [conflict, written] });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual(at.sent, ["PATCH", "PATCH"]);
});

test("after a conflict, a change that means something else is not sent", async () => {
  const deps = { verbs: verbsPlanning([{ ...update, before: unapproved }]) };
  const at = new Stage({ deps, reads: [live(unapproved)] });
  assert.match(summaryOf(await at.apply()), /^failed: .*changed after the approval/);
  assert.deepEqual([at.steps, at.sent], [["refused"], []]);
});

test("no change is sent after one that was stored with other values than the approved ones", async () => {
  const altered = { kind: "written", stored: live(unapproved), auditId: null } as const;
  const at = new Stage({ changes: [update, creation], reads: [unchanged], writes: [altered] });
  assert.match(summaryOf(await at.apply()), /^failed: .*a webhook or another writer changed data\.level/);
  assert.deepEqual(at.steps, ["changed"]);
});

test("a runner that was replaced before its intent does not even read the object", async () => {
  const at = new Stage();
  takeOver(at);
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
});
