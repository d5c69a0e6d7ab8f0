// Tests what keeps a single write from being sent, and by what the bot recognizes its own work in an object.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type KubeObject, pathOf, requestAnnotation } from "../../../src/core/kube/kube.ts";
import type { WriteOutcome } from "../../../src/core/ports/cluster-writes.ts";
import type { Cluster } from "../../../src/core/ports/clusters.ts";
import type { PreviewedChange } from "../../../src/core/records/object-change.ts";
import type { Refusal } from "../../../src/core/refusal.ts";
import {
  mayBeOverwritten,
  pathsChangedSince,
  showsDone,
  writeChange,
} from "../../../src/dispatch/execute/write-change.ts";
import { requestId } from "../../approvals/make.ts";
import {
  after,
  before,
  conflict,
  creation,
  deletion,
  eviction,
  forbidden,
  frozen,
  live,
  object,
  unapproved,
  update,
  withData,
} from "./samples.ts";

interface Answers {
  /** Absent: no write may be sent. */
  readonly write?: WriteOutcome;
  readonly check?: Refusal;
  readonly mayBeGone?: boolean;
  readonly unstablePaths?: readonly string[];
}

function send(
  change: PreviewedChange,
  fresh: KubeObject | null | Refusal,
  { write, check, mayBeGone = false, unstablePaths = [] }: Answers = {},
) {
  const cluster = { readToWrite: async () => fresh, write: async () => write ?? assert.fail("it was sent") };
  return writeChange({
    cluster: cluster as unknown as Cluster,
    change,
    requestId,
    deadlineMs: 1_000,
    unstablePaths,
    mayBeGone,
    checkBeforeSend: async () => check ?? null,
  });
}

const replaced = { uid: "u2" };
const terminating = { deletionTimestamp: "2026-11-21T10:00:00Z" };
const marked = { annotations: { [requestAnnotation]: requestId } };

for (const [what, change, fresh, says] of [
  ["already exists", creation, live(after), /already exists\.$/],
  ["is gone", update, null, /no longer exists\.$/],
  ["was created again with the same content", update, live(before, replaced), /\(uid u2, approved u1\)\.$/],
  ["has changed", update, live(unapproved), /has changed at data\.level in the meantime\.$/],
] as const)
  test(`nothing is sent to an object that ${what}`, async () => {
    const result = await send(change, fresh);
    assert.ok(result.kind === "stale");
    assert.match(result.says, says);
  });

for (const [what, fresh] of [
  ["is gone", null],
  ["has left its name to another pod", live(before, replaced)],
  ["is terminating", live(before, terminating)],
] as const)
  test(`no eviction is sent for a pod that ${what}`, async () => {
    assert.deepEqual(await send(eviction, fresh), { kind: "gone" });
  });

test("nothing is sent to an object that can't be read", async () => {
  assert.deepEqual(await send(update, forbidden), { kind: "refused", refusal: forbidden });
});

test("a call is checked once more after its object is read", async () => {
  assert.deepEqual(await send(update, live(before), { check: frozen }), { kind: "forbidden", refusal: frozen });
});

test("a call that the adapter held back, or that lost a conflict, does not count as written", async () => {
  assert.deepEqual(await send(update, live(before), { write: { kind: "not-sent", why: "late" } }), { kind: "late" });
  assert.deepEqual(await send(update, live(before), { write: conflict }), conflict);
});

for (const [rule, change, found, isDone] of [
  ["a deletion is done once the object is gone", deletion, null, true],
  ["a deletion is done once another object has the name", deletion, live(before, replaced), true],
  ["a deletion is done once the object is terminating", deletion, live(before, terminating), true],
  ["a deletion is not done while the object stays", deletion, live(before), false],
  ["a creation is done if the object has the approved values", creation, live({ ...after, immutable: false }), true],
  ["a creation has landed if the object has the request's annotation", creation, live(unapproved, marked), true],
  ["a creation is not done by somebody else's object with other values", creation, live(unapproved), false],
  ["an update is done if the object has the approved values", update, live(after), true],
  ["an update has landed if the object has the request's annotation", update, live(unapproved, marked), true],
  ["an update is not done while the object has its old values", update, live(before), false],
  ["an update with no approved result to compare is not done", { ...update, after: null }, live(after, marked), false],
  ["an update is not done if the object is gone", update, null, false],
  ["an update is not done in another object with the approved values", update, live(after, replaced), false],
  [
    "an update that changes no field is done only with the annotation",
    { ...update, after: before },
    live(before),
    false,
  ],
] as const)
  test(rule, () => assert.equal(showsDone(change, found, requestId), isDone));

test("only a patch of the status may have been overwritten by a controller, and only in an object that exists", () => {
  const plain = { ...update, statusFields: ["abort"], before: { ...before, status: { abort: true } } };
  const ofStatus = { ...plain, call: { ...update.call, path: pathOf(object, "status") } };
  assert.equal(mayBeOverwritten(ofStatus, live(before)), true);
  assert.equal(mayBeOverwritten(ofStatus, null), false);
  assert.equal(mayBeOverwritten(plain, live(before)), false);
});

const withoutResult = { ...update, after: null };

for (const [what, change, stored, unstablePaths, kind] of [
  ["has other values than the approved ones", update, live(unapproved), [], "changed"],
  ["differs only in an unstable path", update, live(unapproved), ["data.level"], "written"],
  ["holds no object", update, null, [], "written"],
  ["has no approved result to be compared with", withoutResult, live(after), [], "written"],
] as const)
  test(`a call counts as ${kind} if its answer ${what}`, async () => {
    const write = { kind: "written", stored, auditId: null } as const;
    assert.equal((await send(change, live(before), { write, unstablePaths })).kind, kind);
  });

test("only a field that the call sets, and that is not unstable, counts as changed since", () => {
  const found = live(withData({ level: "trace", format: "json" }));
  assert.deepEqual(pathsChangedSince(update, found, []), ["data.level"]);
  assert.deepEqual(pathsChangedSince(update, found, ["data.level"]), []);
});

test("no field counts as changed since if the object or the approved result is missing", () => {
  assert.deepEqual(pathsChangedSince(creation, null, []), []);
  assert.deepEqual(pathsChangedSince(withoutResult, live(after), []), []);
});

test("the budget of a hidden pod is not named, and an overloaded server is not taken for a budget", async () => {
  const evict = (write: WriteOutcome) => send({ ...eviction, isHidden: true }, live(before), { write });
  const overloaded = { kind: "turned-away", afterMs: 1_000 } as const;

  assert.deepEqual(await evict(overloaded), overloaded);
  assert.deepEqual(await evict({ ...overloaded, says: "The disruption budget ledger needs 2 healthy pods." }), {
    ...overloaded,
    says: "Its disruption budget or the deletion of its namespace blocks that.",
  });
});

test("an object that is gone fails its deletion, unless an earlier deletion may have taken it along", async () => {
  assert.equal((await send(deletion, null)).kind, "stale");
  assert.equal((await send(deletion, null, { mayBeGone: true })).kind, "gone");
});

test("the creation of an object that the bot may not read is sent without a read", async () => {
  const write = { kind: "written", stored: live(after), auditId: null } as const;
  assert.equal((await send({ ...creation, isUnreadable: true }, forbidden, { write })).kind, "written");
});

test("only a forced deletion is not done while the object has a grace period", () => {
  const forced = { ...deletion, call: { ...deletion.call, body: { gracePeriodSeconds: 0 } } };
  const withGrace = (seconds: number) => live(before, { ...terminating, deletionGracePeriodSeconds: seconds });
  assert.equal(showsDone(forced, withGrace(30), requestId), false);
  assert.equal(showsDone(forced, withGrace(0), requestId), true);
  assert.equal(showsDone(deletion, withGrace(30), requestId), true);
});

test("an update of an object that is being deleted is done once the object is gone", () => {
  assert.equal(showsDone({ ...update, after: live(after, terminating) }, null, requestId), true);
});
