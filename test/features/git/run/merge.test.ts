// Tests what keeps the bot from merging its pull request, up to the last moment, and when it frees the branch.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { PullRequest } from "../../../../src/core/ports/git.ts";
import { awaitMerge } from "../../../../src/features/git/run/await-merge.ts";
import { merge, unlockBranch } from "../../../../src/features/git/run/merge.ts";
import { start } from "../../../approvals/make.ts";
import { requestId } from "../../../store/samples.ts";
import { mergeWithinMs } from "./memory-host.ts";
import { openStage, settleMs, unreachable } from "./stage.ts";

const stage = await openStage();

async function proposed(t: TestContext) {
  const staged = await stage(t);
  const { acting, run, host, clock } = staged;
  const pull = await staged.propose();
  /** What changes in `pull` afterwards has changed after the bot's look. */
  const seen = (await host.pullRequest(pull.number)) as PullRequest;
  return {
    ...staged,
    pull,
    merge: () => merge(acting, run, seen),
    /** Why the request fails after one look, or null, and what its card says. */
    look: async () => [await awaitMerge(acting, run, clock.afterLooks(1)), (await staged.stored()).says],
  };
}

type Proposed = Awaited<ReturnType<typeof proposed>>;

async function assertDenied(staged: Proposed, code: string, why: RegExp): Promise<void> {
  const answer = await staged.merge();
  assert.deepEqual([staged.host.writes, await staged.audited()], [[], []]);
  assert.ok(answer.kind === "denied");
  assert.equal(answer.refusal.code, code);
  assert.match(answer.refusal.message, why);
}

test("a pull request is merged once, also after an unrelated commit, with a new note of how the pods are", async (t) => {
  const staged = await proposed(t);
  const afterChange = { windowMs: 1_000, workloads: [] };
  staged.acting.checks.noteBefore = async () => afterChange;
  staged.git.push("main", { "README.md": "Unrelated.\n" });
  assert.deepEqual(await staged.look(), [null, ""]);
  assert.deepEqual([staged.host.writes, staged.clock.now()], [["merge"], start]);
  assert.deepEqual(await staged.audited(), ["write.intended", "pull-request.merged"]);
  assert.deepEqual((await staged.stored()).afterChange, afterChange);
});

test("a pull request is not merged if it would bring back a commit that a forced push took out of the branch", async (t) => {
  const staged = await stage(t);
  const { git, base, acting, run, clock, host } = staged;
  git.push("main", { "leaked.txt": "Taken out again.\n" });
  await staged.propose();
  git.setBranch("main", base);
  const failure = await awaitMerge(acting, run, clock.afterLooks(1));
  assert.match(failure ?? "", /^Not merged: The pull request adds other commits than the bot's to main\./);
  assert.deepEqual([host.writes, git.get("main").id], [[], base]);
});

const lateChanges: Record<string, (staged: Proposed) => unknown> = {
  "the branch moves": ({ git }) => git.push("main", { "extra.yaml": "{}" }),
  "somebody closes it": ({ pull }) => Object.assign(pull, { state: "closed" }),
  "somebody changes its base": ({ git, pull, base }) => {
    git.setBranch("release", base);
    pull.base = "release";
  },
  "the host comes to want a review": ({ git }) => git.protections.set("main", { needsReview: true }),
};
for (const [what, change] of Object.entries(lateChanges))
  test(`a pull request is not merged if ${what} after the plan was checked`, async (t) => {
    const staged = await proposed(t);
    staged.acting.checks.noteBefore = async () => {
      change(staged);
      return null;
    };
    await assertDenied(staged, "busy", /The branch or the pull request changed just now/);
  });

test("a pull request is not merged under a policy that another replica has just replaced", async (t) => {
  const staged = await proposed(t);
  await staged.set("policy", { at: start });
  assert.deepEqual(await staged.merge(), { kind: "not-merged", message: "The policy changed just now." });
  assert.deepEqual([staged.host.writes, await staged.audited()], [[], []]);
});

for (const read of ["commitsBetween", "pullRequest", "head"] as const)
  test(`a pull request is not merged if the last checks get no answer to ${read}`, async (t) => {
    const staged = await proposed(t);
    staged.host[read] = async () => unreachable;
    await assertDenied(staged, "target-unreachable", /The host did not answer/);
  });

test("a pull request is not merged once its requester has left", async (t) => {
  const staged = await proposed(t);
  staged.people.delete("asker");
  await assertDenied(staged, "not-a-member", /asker has left/);
});

test("a pull request is not merged once an approver has left", async (t) => {
  const staged = await proposed(t);
  staged.people.delete("ben");
  await assertDenied(staged, "not-eligible", /The approvals no longer count/);
});

test("a pull request is not merged once the plan has another digest", async (t) => {
  const staged = await proposed(t);
  staged.git.push("main", { "extra.yaml": "{}" });
  await assertDenied(staged, "plan-drifted", /changed after the approval/);
});

test("a pull request is not merged while another request has the branch's lock", async (t) => {
  const staged = await proposed(t);
  await staged.lockForOther();
  await assertDenied(staged, "busy", /Another request is changing the same branch/);
});

test("a merge that the host does not make is not recorded as one, and is tried again", async (t) => {
  const staged = await proposed(t);
  staged.host.merge = async () => ({ kind: "moved", message: "Its head has moved." });
  assert.deepEqual(await staged.look(), [null, "The merge did not succeed yet: Its head has moved."]);
  assert.deepEqual(await staged.audited(), ["write.intended", "write.failed"]);
});

const ends: Record<string, readonly [(staged: Proposed) => unknown, RegExp]> = {
  "somebody has closed it": [
    ({ pull }) => Object.assign(pull, { state: "closed" }),
    /^Somebody closed pull request #1/,
  ],
  "somebody has pushed to it": [({ git, branch }) => git.push(branch, { "a.txt": "" }), /^Somebody pushed to/],
  "it has another base": [({ pull }) => Object.assign(pull, { base: "release" }), /^Somebody changed the base/],
  "it has a conflict": [
    ({ git, host }) => {
      const { pullRequest } = host;
      git.push("main", { "checkout.yaml": "tag: v3\n" });
      host.pullRequest = async (number) => ({ ...((await pullRequest(number)) as PullRequest), blockedBy: "conflict" });
    },
    /^There is a conflict in pull request #1: .*changed after the approval/,
  ],
  "its time is over": [({ clock }) => clock.set(start + mergeWithinMs), /was not merged in time/],
};
for (const [what, [change, why]] of Object.entries(ends))
  test(`the wait for a pull request fails without a merge if ${what}`, async (t) => {
    const staged = await proposed(t);
    change(staged);
    assert.match((await staged.look())[0] ?? "", why);
    assert.deepEqual(staged.host.writes, []);
  });

test("a pull request that was closed is reported as closed, also if its time is over too", async (t) => {
  const { pull, clock, look } = await proposed(t);
  pull.state = "closed";
  clock.set(start + mergeWithinMs);
  assert.equal((await look())[0], "Somebody closed pull request #1.");
});

const waits: Record<string, readonly [(staged: Proposed) => unknown, string]> = {
  "its checks run": [({ git }) => git.protections.set("main", { checks: ["ci"] }), "Waiting for the checks: ci"],
  "an earlier merge may still land": [
    ({ advance }) => advance({ sentAt: start }),
    "The host has not confirmed the merge yet.",
  ],
  "the host shows it as merged without the commit": [
    ({ pull }) => Object.assign(pull, { state: "merged" }),
    "The host has not named the merged commit yet.",
  ],
  "the host does not answer": [
    ({ host }) => Object.assign(host, { pullRequest: async () => unreachable }),
    unreachable.message,
  ],
};
for (const [what, [change, says]] of Object.entries(waits))
  test(`the bot waits, and sends no merge, while ${what}`, async (t) => {
    const staged = await proposed(t);
    await change(staged);
    assert.deepEqual([await staged.look(), staged.host.writes], [[null, says], []]);
  });

test("a pull request that somebody else has merged is recorded, and not merged again", async (t) => {
  const { git, pull, look, host, progress } = await proposed(t);
  const merged = git.merge(pull);
  assert.deepEqual([await look(), host.writes, (await progress()).landed?.id], [[null, ""], [], merged.id]);
});

test("a runner that can't record a merge after a takeover does not go on as if it had", async (t) => {
  const { git, pull, takeOver, look, clock, progress } = await proposed(t);
  git.merge(pull);
  await takeOver();
  await look();
  assert.ok(clock.now() > start, "it does not wait");
  assert.equal((await progress()).landed, undefined);
});

test("the branch stays locked while a merge may still land", async (t) => {
  const { id, run, clock, lock, advance, lockForOther } = await proposed(t);
  await lock();
  await advance({ sentAt: start });
  assert.deepEqual([await unlockBranch(run), await lockForOther()], [false, id]);
  clock.set(start + settleMs);
  assert.deepEqual([await unlockBranch(run), await lockForOther()], [true, null]);
});

test("a runner frees the branch neither after a takeover, nor after the end of the request", async (t) => {
  const { id, run, lock, takeOver, update, lockForOther } = await proposed(t);
  await lock();
  await takeOver();
  assert.equal(await unlockBranch(run), false);
  await update({ state: "cancelled", endedAt: start }, { ...run.holder });
  assert.equal(await unlockBranch(run), false);
  assert.equal(await unlockBranch({ ...run, id: requestId("gone"), holder: null }), false);
  assert.equal(await lockForOther(), id);
});

test("a merge without an answer is forgotten only once the host shows the pull request as not merged", async (t) => {
  const { advance, clock, git, host, look, progress } = await proposed(t);
  const { pullRequest } = host;
  git.protections.set("main", { checks: ["ci"] });
  await advance({ sentAt: start });
  clock.set(start + settleMs);
  host.pullRequest = async () => unreachable;
  await look();
  assert.equal((await progress()).sentAt, start);
  host.pullRequest = pullRequest;
  await look();
  assert.equal((await progress()).sentAt, null);
});

test("a look that finds nothing new stores nothing", async (t) => {
  const { git, look, stored } = await proposed(t);
  git.protections.set("main", { checks: ["ci"] });
  await look();
  const { revision } = await stored();
  await look();
  assert.equal((await stored()).revision, revision);
});

test("during a halt the merge waits, and nothing is planned for it", async (t) => {
  const { halt, acting, look, host } = await proposed(t);
  acting.checks.noteBefore = () => assert.fail("it is planned");
  await halt();
  assert.match((await look())[1] ?? "", /^The merge waits: .*halted/);
  assert.deepEqual(host.writes, []);
});
