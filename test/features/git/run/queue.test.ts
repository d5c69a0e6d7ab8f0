// Tests a pull request in a merge queue: when it gets in, what takes it out, and what is said of a merge that came first.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { refuse } from "../../../../src/core/refusal.ts";
import { recover } from "../../../../src/dispatch/execute/recover.ts";
import { commitStepParts } from "../../../../src/dispatch/render/commit-steps.ts";
import { gitFeature } from "../../../../src/features/git/index.ts";
import { awaitMerge } from "../../../../src/features/git/run/await-merge.ts";
import { cleanUp } from "../../../../src/features/git/run/clean-up.ts";
import { queueLock } from "../../../../src/features/git/run/run.ts";
import { start } from "../../../approvals/make.ts";
import { requestId } from "../../../store/samples.ts";
import { mergeWithinMs } from "./memory-host.ts";
import { newText, openStage, path, settleMs, unreachable } from "./stage.ts";

const stage = await openStage();

async function proposed(t: TestContext) {
  const staged = await stage(t);
  const { acting, run, clock, git, deps } = staged;
  git.protections.set("main", { hasQueue: true });
  const pull = await staged.propose();
  return {
    ...staged,
    pull,
    /** Why the request fails within so many waits, or null. Each call starts as a new process does. */
    watch: (waits = 1) => awaitMerge(acting, run, clock.afterLooks(waits)),
    card: async () => JSON.stringify(commitStepParts(await staged.stored())),
    queueForOther: () => deps.store.transact((tx) => tx.locks.take([queueLock(run.change)], requestId("other"))),
    cleanUp: async () =>
      cleanUp({ ...run, holder: null }, await staged.update({ state: "cancelled", endedAt: start }), async () => {}),
  };
}

async function queued(t: TestContext) {
  const staged = await proposed(t);
  assert.deepEqual([await staged.watch(), staged.host.writes], [null, ["enqueue"]]);
  return staged;
}

type Staged = Awaited<ReturnType<typeof proposed>>;

test("Guarantee (git): A pull request is queued once, after its intent is recorded, and keeps back only the next one for that queue", async (t) => {
  const { id, watch, host, git, pull, audited, lockForOther, queueForOther, progress, card } = await queued(t);
  git.push("main", { "README.md": "Unrelated.\n" });
  assert.deepEqual([await watch(3), host.writes], [null, ["enqueue"]]);
  assert.match(await card(), /is in the merge queue/);
  assert.deepEqual([await lockForOther(), await queueForOther()], [null, id]);
  const merged = git.merge(pull);
  await watch();
  assert.deepEqual(await audited(), ["write.intended", "pull-request.queued", "pull-request.merged"]);
  // It is not exact, so the sync compares what it renders with the digest.
  assert.deepEqual([(await progress()).landed?.id, (await progress()).landed?.isExact], [merged.id, false]);
  assert.doesNotMatch(await card(), /before the bot could/);
  assert.equal(await queueForOther(), null);
});

test("a pull request waits while another one of the bot's is in the queue", async (t) => {
  const { watch, host, queueForOther } = await proposed(t);
  await queueForOther();
  assert.deepEqual([await watch(), host.writes], [null, []]);
});

test("a pull request on a server that the bot can't clean up any more keeps back none on the repository's new server", async (t) => {
  const { watch, host, deps, run } = await proposed(t);
  const old = queueLock({ ...run.change, identity: "https://old.example" });
  await deps.store.transact((tx) => tx.locks.take([old], requestId("other")));
  assert.deepEqual([await watch(), host.writes], [null, ["enqueue"]]);
});

const ends: Record<string, readonly [(staged: Staged) => unknown, RegExp]> = {
  "an approver has left": [({ people }) => people.delete("ben"), /approvals no longer count/],
  "its requester has left": [({ people }) => people.delete("asker"), /asker has left/],
  "the digest differs": [({ git }) => git.push("main", { [path]: "tag: v3\n" }), /^Not merged: /],
  "somebody has pushed to it": [({ pull }) => Object.assign(pull, { head: "1".repeat(40) }), /^Somebody pushed/],
  "its time is over": [
    ({ clock }) => clock.set(start + mergeWithinMs),
    /not merged in time\. It was still in the merge/,
  ],
};
for (const [what, [change, why]] of Object.entries(ends))
  test(`a queued pull request fails, and is taken out before it is closed, if ${what}`, async (t) => {
    const staged = await queued(t);
    change(staged);
    assert.match((await staged.watch()) ?? "", why);
    await staged.cleanUp();
    assert.deepEqual(staged.host.writes, ["enqueue", "dequeue", "close"]);
    assert.match(await staged.card(), /may still merge it/);
    assert.deepEqual([await staged.cleanUp(), await staged.queueForOther()], ["done", null]);
    assert.match(await staged.card(), /is closed/);
  });

test("Guarantee (git): A halt takes a pull request out of the merge queue, and it goes back in afterwards", async (t) => {
  const { watch, halt, set, host, audited, queueForOther, stored } = await queued(t);
  await halt();
  assert.deepEqual([await watch(15), host.writes], [null, ["enqueue", "dequeue"]]);
  assert.match((await stored()).says, /^The merge waits: .*halted/);
  await set("halted", null);
  await watch();
  assert.deepEqual(host.writes, ["enqueue", "dequeue", "enqueue"]);
  assert.deepEqual((await audited()).slice(2, 5), [
    "pull-request.dequeuing",
    "pull-request.dequeued",
    "write.intended",
  ]);
  assert.notEqual(await queueForOther(), null);
});

test("a pull request is taken out while the bot can't check it, also one that somebody else has queued", async (t) => {
  for (const read of ["pullRequest", "head"] as const) {
    const { watch, host, pull, deps, id } = await proposed(t);
    pull.queue = "queued";
    await watch();
    host[read] = async () => unreachable;
    assert.deepEqual([await watch(), host.writes], [null, ["dequeue"]]);
    await deps.store.transact((tx) => tx.locks.free(id));
  }
});

test("after a crash, a pull request is out of the queue for as long as its requester can't be looked up", async (t) => {
  const { id, watch, host, deps, acting, update, stored, audited } = await queued(t);
  const { people } = deps;
  const down = refuse("identity-unknown", "The directory does not answer.", "Try again.");
  Object.assign(deps, { features: [gitFeature], people: { person: async () => down } });
  await update({}, { leaseUntil: start });
  for (const _ of [1, 2]) assert.equal((await recover(acting, id, () => false)).kind, "later");
  assert.deepEqual([host.writes, (await audited()).slice(2)], [["enqueue", "dequeue"], ["pull-request.dequeuing"]]);
  assert.match((await stored()).says, /out of the merge queue\. The directory does not answer/);

  Object.assign(deps, { features: [], people });
  await update({}, { leaseUntil: start + mergeWithinMs });
  assert.deepEqual([await watch(15), host.writes], [null, ["enqueue", "dequeue", "enqueue"]]);
});

test("the card says so if the host does not take it out, and the bot tries again", async (t) => {
  const { watch, halt, host, stored, audited } = await queued(t);
  const { dequeue } = host;
  host.dequeue = async () => ({ kind: "refused", refusal: unreachable });
  await halt();
  await watch();
  assert.match((await stored()).says, /may still be in the merge queue, so take it out on the Git host/);
  host.dequeue = dequeue;
  await watch();
  assert.deepEqual([host.writes, (await audited()).slice(2)], [["enqueue", "dequeue"], ["pull-request.dequeuing"]]);
});

for (const isTried of [true, false])
  test(`the card says that a halt came too late if the queue merges ${isTried ? "during the bot's call" : "while the bot is down"}`, async (t) => {
    const { watch, halt, host, git, pull, card } = await queued(t);
    await halt();
    host.dequeue = async () => ({ kind: "moved", message: git.merge(pull).id });
    if (!isTried) git.merge(pull);
    assert.equal(await watch(3), null);
    assert.match(await card(), /The merge queue merged it before the bot could take it out\. .*halted/);
  });

test("a merge that the branch shows before the pull request does is not taken for another digest", async (t) => {
  const { watch, git, host } = await queued(t);
  git.push("main", { [path]: newText });
  assert.deepEqual([await watch(), host.writes], [null, ["enqueue"]]);
});

test("a pull request that the host throws out fails the request, and is not queued again", async (t) => {
  const { watch, pull, host } = await queued(t);
  pull.queue = "removed";
  assert.equal(await watch(2), null);
  assert.match((await watch(20)) ?? "", /took pull request #1 out of the merge queue: ci\./);
  assert.deepEqual(host.writes, ["enqueue"]);
});

for (const [found, writes, failure] of [
  ["queued", [], /^$/],
  ["removed", [], /out of the merge queue/],
  [undefined, ["enqueue"], /^$/],
] as const)
  test(`after a lost answer, a pull request that is ${found ?? "outside"} is ${writes.length > 0 ? "" : "not "}queued again`, async (t) => {
    const { watch, host, pull, clock } = await proposed(t);
    const { enqueue } = host;
    host.enqueue = async () => ({ kind: "unknown", message: "No answer" });
    await watch();
    Object.assign(host, { enqueue });
    Object.assign(pull, { queue: found });
    assert.deepEqual([await watch(), host.writes], [null, []]);
    clock.set(start + settleMs);
    assert.match((await watch(15)) ?? "", failure);
    assert.deepEqual(host.writes, writes);
  });

test("the pull request of an ended request is closed even if the host does not show it, as long as it may be queued", async (t) => {
  const { host, cleanUp, audited } = await queued(t);
  host.pullRequest = async () => unreachable;
  assert.deepEqual([await cleanUp(), host.writes], [unreachable, ["enqueue", "close"]]);
  assert.equal((await audited()).at(-1), "pull-request.closing");
});
