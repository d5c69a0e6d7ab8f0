// Tests the dry runs that had to wait for an earlier write: when they are repeated, and what stops the rest.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse, withDetail } from "../../../src/core/refusal.ts";
import { minute, start } from "../../approvals/make.ts";
import {
  after,
  before,
  creation,
  eviction,
  forbidden,
  frozen,
  live,
  unapproved,
  unreachable,
  update,
  written,
} from "./samples.ts";
import { type Script, Stage, summaryOf, takeOver } from "./stage.ts";

const podAfter = { apiVersion: "v1", kind: "Pod", metadata: after.metadata, spec: { containers: [{ name: "app" }] } };
const pod = { ...creation, object: { ...eviction.object, uid: "" }, after: podAfter };
const notServed = refuse("no-such-target", "The kind is not served.", "");

/** The first change is written. `preview` answers the dry runs of the second. */
function waiting(preview: (at: Stage) => unknown, change = creation, script: Script = {}): Stage {
  const at = new Stage({
    changes: [update, { ...change, dryRunAfter: 0 }],
    known: "written",
    cluster: { preview: async () => preview(at), mayWrite: async () => null },
    reads: [null],
    writes: [{ ...written, stored: live(change.after) }],
    ...script,
  });
  return at;
}

async function assertUnsent(at: Stage, ends: RegExp): Promise<void> {
  assert.match(summaryOf(await at.apply()), ends);
  assert.deepEqual([at.sent, at.steps], [[], ["written"]]);
}

test("a dry run is made only after the write that it waits for", async () => {
  const script = { known: undefined, reads: [live(before), null], writes: [written, written] };
  const at = waiting(({ sent }) => (sent.length === 1 ? live(after) : forbidden), creation, script);
  assert.deepEqual([summaryOf(await at.apply()), at.sent], ["all-written", ["PATCH", "POST"]]);
});

test("Guarantee (execution): An object whose late dry run alters an approved value is not written", async () => {
  await assertUnsent(
    waiting(() => live(unapproved)),
    /^failed: The cluster would alter data\.level/,
  );
});

test("an object is not written if what the cluster adds brings a new risk", async () => {
  const added = live({ ...podAfter, spec: { ...podAfter.spec, hostNetwork: true } });
  await assertUnsent(
    waiting(() => added, pod),
    /^failed: What the cluster adds brings a new risk/,
  );
});

test("after a late dry run, a check that says no stops the rest, and one without an answer holds it", async () => {
  const checked = (refusal) => waiting(() => live(after), creation, { deps: { checkChangesAllowed: () => refusal } });
  await assertUnsent(checked(frozen), /^failed: .*frozen\. The rest needs a new approval/);
  await assertUnsent(checked(unreachable), /^held: /);
});

test("a late dry run that gets no answer holds the request", async () => {
  await assertUnsent(
    waiting(() => unreachable),
    /^held: .*does not answer/,
  );
});

test("a runner that was replaced makes no dry run, and stores none", async () => {
  const replaced = waiting(() => assert.fail("it made a dry run"));
  takeOver(replaced);
  await assertUnsent(replaced, /^lost: Another replica/);
  await assertUnsent(
    waiting((at) => takeOver(at) ?? live(after)),
    /^lost: Another replica/,
  );
});

for (const [what, change, refusal] of [
  ["a kind that is not served yet", creation, notServed],
  ["a pod that admission refuses", pod, forbidden],
] as const)
  test(`the dry run of ${what} is repeated`, async () => {
    const at = waiting(({ now }) => (now === start ? refusal : live(change.after)), change);
    assert.equal(summaryOf(await at.apply()), "all-written");
  });

for (const [what, change, refusal, waitedMs] of [
  ["a kind that is never served", creation, notServed, minute],
  ["a forbidden object that is no pod", creation, forbidden, 0],
  ["a pod without the right to create it", pod, withDetail({ kind: "missing-right" }, forbidden), 0],
  ["an invalid pod", pod, refuse("cluster-rejects", "It is invalid.", ""), 0],
] as const)
  test(`the dry run of ${what} stops the rest ${waitedMs === 0 ? "at once" : "after a minute"}`, async () => {
    const at = waiting(() => refusal, change);
    await assertUnsent(at, /^failed: The dry run of the rest failed/);
    assert.equal(at.now - start, waitedMs);
  });
