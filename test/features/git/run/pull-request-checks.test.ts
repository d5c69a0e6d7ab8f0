// Tests which commits the bot takes for its own in a pull request, and what it does when a check or an update is refused.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../../src/core/refusal.ts";
import { approvedHead } from "../../../../src/features/git/run/approved.ts";
import { awaitMerge } from "../../../../src/features/git/run/await-merge.ts";
import { cleanUp } from "../../../../src/features/git/run/clean-up.ts";
import { makesOnlyTheChange } from "../../../../src/features/git/run/find-commit.ts";
import { recheck } from "../../../../src/features/git/run/recheck.ts";
import { record } from "../../../../src/features/git/run/record.ts";
import { acceptUpdate, updateBranch } from "../../../../src/features/git/run/update-branch.ts";
import { start } from "../../../approvals/make.ts";
import { oldText, openStage, path, unreachable } from "./stage.ts";

const stage = await openStage();

async function proposed(t) {
  const staged = await stage(t);
  const pull = await staged.propose();
  return { ...staged, pull, read: () => staged.host.pullRequest(pull.number) };
}

async function behind(t) {
  const staged = await proposed(t);
  const { acting, run, git, stored, read, advance } = staged;
  git.push("main", { "README.md": "Unrelated.\n" });
  return {
    ...staged,
    bringUpToDate: async () => updateBranch(acting, run, await stored(), await read()),
    accept: async () =>
      acceptUpdate(run, await advance({ updates: { count: 1, sentAt: start, earlier: [] } }), await read()),
  };
}

test("a rule of the host that the bot can't meet fails the request at once", async (t) => {
  const { acting, run, clock, host, read } = await proposed(t);
  const blocked = { ...(await read()), blockedBy: "rule", statusText: "it needs signed commits" };
  host.pullRequest = async () => blocked;
  const failure = await awaitMerge(acting, run, clock.afterLooks(1));
  assert.deepEqual([failure, host.writes], ["The bot can't merge pull request #1: it needs signed commits.", []]);
});

const doubts = {
  "the host lists only some of its commits": ({ host, git }) => {
    host.commitsBetween = async (from, to) => ({ commits: git.between(from, to), isComplete: false });
  },
  "the branch has had its commit, and has reverted it": ({ git, pull }) => {
    git.setBranch("main", pull.head);
    git.push("main", { [path]: oldText });
  },
};
for (const [what, change] of Object.entries(doubts))
  test(`a pull request may not be merged if ${what}`, async (t) => {
    const staged = await proposed(t);
    change(staged);
    const { code, message } = await recheck(staged.acting, staged.run, await staged.read());
    assert.deepEqual([code, message], ["plan-drifted", "The pull request adds other commits than the bot's to main."]);
  });

test("a commit that leaves out an approved file is not the bot's, also while no file can be read", async (t) => {
  const { run, git, base, host } = await stage(t);
  host.readFile = async () => unreachable;
  assert.equal(await makesOnlyTheChange(run, base, git.store([base], {}).id), false);
});

test("the bot closes its pull request also after a forced push has replaced its commit", async (t) => {
  const { run, git, base, branch, pull, update } = await proposed(t);
  git.setBranch(branch, git.store([base], { "theirs.txt": "" }).id);
  await cleanUp({ ...run, holder: null }, await update({ state: "cancelled", endedAt: start }), async () => {});
  assert.equal(pull.state, "closed");
});

test("no update is sent while the host can't say whether the pull request is behind", async (t) => {
  const { host, pull, bringUpToDate } = await behind(t);
  const { commitsBetween } = host;
  host.commitsBetween = async (from, to) => (from === pull.head ? unreachable : commitsBetween(from, to));
  assert.deepEqual([await bringUpToDate(), host.writes], [{ kind: "waits", message: unreachable.message }, []]);
});

test("a refused update fails the request only if waiting would not help", async (t) => {
  const { host, bringUpToDate } = await behind(t);
  host.updateBranch = async () => ({ kind: "refused", refusal: unreachable });
  assert.deepEqual(await bringUpToDate(), { kind: "tried", message: `The update waits: ${unreachable.message}` });
  host.updateBranch = async () => ({
    kind: "refused",
    refusal: refuse("plan-drifted", "It is protected.", "Ask why."),
  });
  assert.equal((await bringUpToDate()).kind, "failed");
});

test("a runner sends no update after a takeover, and does not fail the request", async (t) => {
  const { host, takeOver, bringUpToDate } = await behind(t);
  await takeOver();
  assert.deepEqual([(await bringUpToDate()).kind, host.writes], ["tried", []]);
});

test("a new head is accepted only once the host has shown what it changes", async (t) => {
  const { git, pull, host, accept, progress } = await behind(t);
  const [own, { changedFiles }] = [pull.head, host];
  const updated = git.update(pull, "merge");
  host.changedFiles = async () => unreachable;
  assert.deepEqual([(await accept()).message, (await progress()).commit.id], [unreachable.message, own]);
  host.changedFiles = changedFiles;
  await accept();
  assert.equal((await progress()).commit.id, updated.id);
});

test("a commit on top of the bot's is no update, also while the host can't show what it changes", async (t) => {
  const { git, branch, host, accept } = await behind(t);
  git.push(branch, { "theirs.txt": "" });
  host.changedFiles = async () => unreachable;
  assert.equal(await accept(), null);
});

test("another runner records nothing, even under the holder's fence", async (t) => {
  const { run, request, stored } = await stage(t);
  const { code } = await record({ ...run, holder: { ...run.holder, runner: "r2" } }, { says: "Waiting." });
  assert.deepEqual([code, (await stored()).revision], ["request-over", request.revision]);
});

test("a voided approval offers no new request for a manifest, a return, or a command that fits no button", async (t) => {
  const { acting, run, git, request, progress } = await stage(t);
  git.push("main", { "extra.yaml": "{}" });
  async function offered(more, ofPlan) {
    const refusal = await approvedHead(acting, run, { ...request, ...more, plan: { ...request.plan, ...ofPlan } });
    assert.equal(refusal.code, "plan-drifted");
    return (await progress()).requestAgain;
  }
  assert.equal(await offered({ invocation: { ...request.invocation, args: { manifest: "kind: Job" } } }), undefined);
  assert.equal(await offered({}, { returns: { request: "r-0000000" } }), undefined);
  assert.equal(await offered({ reason: "x".repeat(2_000) }), undefined);
  assert.equal(await offered({ reason: "it fails" }), "rollback because it fails");
});
