// Tests what the bot checks while a pull request is in a merge queue, and what follows once it has left.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../../src/core/refusal.ts";
import { awaitMerge } from "../../../../src/features/git/run/await-merge.ts";
import { cleanUp } from "../../../../src/features/git/run/clean-up.ts";
import { findLateStop, inQueue, takeOut, watchQueued } from "../../../../src/features/git/run/queue.ts";
import { leaveQueue } from "../../../../src/features/git/run/unwatched.ts";
import { minute, start } from "../../../approvals/make.ts";
import { mergeWithinMs } from "./memory-host.ts";
import { openStage, path, unreachable } from "./stage.ts";

const stage = await openStage();
const auditBroken = refuse("audit-unavailable", "The audit log is broken.", "Tell the admin.");

/** `stored` is its place in the queue as the bot has stored it, and `shown` as the host shows it. */
async function withQueue(t, stored = { state: "in" }, shown = "queued") {
  const staged = await stage(t);
  const { acting, run, clock, git, host } = staged;
  git.protections.set("main", { hasQueue: true });
  const pull = Object.assign(await staged.propose(), { queue: shown === "outside" ? undefined : shown });
  await staged.advance({ queue: stored });
  const [seen, watch] = [await host.pullRequest(pull.number), { execution: acting }];
  const cancel = () => staged.update({ state: "cancelled", endedAt: start });
  return {
    ...staged,
    pull,
    seen,
    /** Each call comes from the same process, which has just read the pull request as it was at first. */
    check: async () => watchQueued(watch, run, await staged.stored(), seen),
    wait: (waits = 1) => awaitMerge(acting, run, clock.afterLooks(waits)),
    cleanUp: async () => cleanUp({ ...run, holder: null }, await cancel(), async () => {}),
  };
}

const drifts = {
  "at once after the branch has moved": ({ git }) => git.push("main", { "extra.yaml": "{}" }),
  "at once after the edited file was deleted": ({ git }) => git.push("main", { [path]: null }),
  "within a minute after the cluster has changed": ({ argo, clock }) => {
    argo.identity = async () => "cluster-2";
    clock.set(start + minute);
  },
};
for (const [when, change] of Object.entries(drifts))
  test(`a queued pull request fails for another digest ${when}`, async (t) => {
    const staged = await withQueue(t);
    assert.equal(await staged.check(), inQueue);
    change(staged);
    assert.match((await staged.check()).message, /^Not merged: .*changed after the approval/);
  });

test("a pull request that the queue has just merged does not fail for a later commit to its file", async (t) => {
  const { git, pull, check } = await withQueue(t);
  git.merge(pull);
  git.push("main", { [path]: "tag: v3\n" });
  assert.equal(await check(), inQueue);
});

test("a pull request is taken out if another replica has replaced the policy under which it was checked", async (t) => {
  const { set, check, host } = await withQueue(t);
  await set("policy", { at: start });
  assert.match((await check()).message, /out of the merge queue\. The policy changed just now/);
  assert.deepEqual(host.writes, ["dequeue"]);
});

test("a halt takes a pull request out within a second, however long it has been queued", async (t) => {
  const { deps, clock, host, halt, wait } = await withQueue(t);
  const [{ pullRequest }, haltedAt] = [host, start + 5 * minute];
  host.pullRequest = (number) => {
    clock.set(Math.max(clock.now(), haltedAt));
    return pullRequest(number);
  };
  deps.clock = { ...clock, wait: (...given) => halt().then(() => clock.wait(...given)) };
  const delays = [];
  host.dequeue = async () => {
    delays.push(clock.now() - haltedAt);
    return { kind: "done", value: null };
  };
  await wait(2);
  assert.deepEqual(delays, [1_000]);
});

test("the branch stays locked for a call without an answer, also if the time of its queued pull request is over", async (t) => {
  const { id, clock, advance, lock, wait, lockForOther } = await withQueue(t, { state: "sent" });
  clock.set(start + mergeWithinMs);
  await lock();
  await advance({ sentAt: clock.now() });
  assert.match(await wait(), /It was still in the merge queue/);
  assert.equal(await lockForOther(), id);
});

test("while the audit log can't be written, people are asked to take the pull request out", async (t) => {
  const { deps, run, stored, host } = await withQueue(t);
  deps.checkAuditWritable = () => auditBroken;
  const { message } = await takeOut(run, await stored(), "Changes are halted.");
  assert.match(message, /take it out on the Git host\. The audit log is broken/);
  assert.deepEqual(host.writes, []);
});

test("an interrupted request takes only an open pull request out of the queue", async (t) => {
  const { deps, stored, host, seen, audited } = await withQueue(t);
  host.pullRequest = async () => ({ ...seen, state: "merged" });
  await leaveQueue(deps, await stored(), unreachable);
  assert.deepEqual([host.writes, await audited()], [[], []]);
});

test("a pull request that has left the queue is not queued again, also if the host shows no removal", async (t) => {
  const { wait, host } = await withQueue(t, { state: "in" }, "outside");
  assert.match(await wait(15), /took pull request #1 out of the merge queue/);
  assert.deepEqual(host.writes, []);
});

test("an earlier removal on the host does not fail a pull request that the bot has not queued yet", async (t) => {
  const { wait, host } = await withQueue(t, { state: "out" }, "removed");
  assert.deepEqual([await wait(), host.writes], [null, ["enqueue"]]);
});

test("a pull request that the bot has taken out is not queued again while the host may still show a merge", async (t) => {
  const { wait, host, stored } = await withQueue(t, { state: "leaving", stop: "Changes are halted." }, "removed");
  assert.deepEqual([await wait(2), host.writes], [null, []]);
  assert.equal((await stored()).says, "It has left the merge queue. Changes are halted.");
});

test("a merge during a halt is not put down to a queue that the pull request had left", async (t) => {
  const { acting, run, halt, stored } = await withQueue(t, { state: "out" }, "removed");
  await halt();
  assert.deepEqual(await findLateStop({ execution: acting }, run, await stored()), {});
});

const hindrances = {
  "a call to the host may still take effect": ({ advance }) => advance({ sentAt: start }),
  "the audit log can't be written": ({ deps }) => Object.assign(deps, { checkAuditWritable: () => auditBroken }),
};
for (const [what, change] of Object.entries(hindrances))
  test(`a queued pull request that the host does not show is not closed while ${what}`, async (t) => {
    const staged = await withQueue(t);
    staged.host.pullRequest = async () => unreachable;
    await change(staged);
    assert.deepEqual([await staged.cleanUp(), staged.host.writes], [unreachable, []]);
  });

test("the clean-up does not record a pull request that the queue has merged as taken out", async (t) => {
  const { git, pull, cleanUp, progress } = await withQueue(t);
  git.merge(pull);
  assert.deepEqual([await cleanUp(), (await progress()).queue], ["done", { state: "in" }]);
});

test("the clean-up records no place in a queue for a pull request that was never queued", async (t) => {
  const { pull, advance, cleanUp, progress } = await withQueue(t);
  await advance({ queue: undefined });
  pull.state = "closed";
  assert.deepEqual([await cleanUp(), (await progress()).queue], ["done", undefined]);
});
