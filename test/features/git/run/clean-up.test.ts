// Tests when the bot closes the pull request of a request that has ended, and when it leaves the branch alone.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { refuse } from "../../../../src/core/refusal.ts";
import { cleanUp } from "../../../../src/features/git/run/clean-up.ts";
import { codeOf, start } from "../../../approvals/make.ts";
import { openStage, settleMs, unreachable } from "./stage.ts";

const stage = await openStage();

/** Each round of the job finds the request cancelled. */
async function cancelled(t: TestContext) {
  const staged = await stage(t);
  const lateMerges: string[] = [];
  const round = async () =>
    cleanUp(
      { ...staged.run, holder: null },
      await staged.update({ state: "cancelled", endedAt: start }),
      async (pull) => {
        lateMerges.push(pull.mergedAs);
      },
    );
  return { ...staged, lateMerges, round };
}

test("the branch is deleted only after a further read has shown the pull request as closed", async (t) => {
  const { propose, round, host, audited } = await cancelled(t);
  await propose();
  assert.deepEqual([await round(), host.writes], ["again", ["close"]]);
  assert.deepEqual([await round(), host.writes], ["done", ["close", "delete branch"]]);
  assert.deepEqual(await audited(), ["pull-request.closing", "pull-request.closed"]);
});

test("a pull request whose number was never stored is found by its branch, and closed", async (t) => {
  const { propose, update, progress, base, round } = await cancelled(t);
  const pull = await propose();
  await update({}, { commit: { parent: base, commit: (await progress()).commit ?? assert.fail() } });
  assert.deepEqual([await round(), pull.state], ["again", "closed"]);
});

test("a newer pull request from the same branch is not taken for the bot's", async (t) => {
  const { propose, git, branch, round, host } = await cancelled(t);
  (await propose()).state = "closed";
  git.open({ branch, base: "main", title: "Somebody else's", body: "" });
  assert.deepEqual([await round(), host.writes], ["done", ["delete branch"]]);
});

test("nothing is closed or deleted while the audit log can't be written", async (t) => {
  const { propose, deps, round, host } = await cancelled(t);
  await propose();
  deps.checkAuditWritable = () => refuse("audit-unavailable", "The audit log is broken.", "Tell the admin.");
  assert.deepEqual([codeOf(await round()), host.writes], ["audit-unavailable", []]);
});

test("nothing is closed or deleted while the pull request can't be read", async (t) => {
  const { propose, round, host } = await cancelled(t);
  await propose();
  host.pullRequest = async () => unreachable;
  assert.deepEqual([await round(), host.writes], [unreachable, []]);
});

test("nothing is closed or deleted while a merge may still land", async (t) => {
  const { propose, advance, round, host, clock } = await cancelled(t);
  await propose();
  await advance({ sentAt: start });
  assert.deepEqual([await round(), host.writes], ["again", []]);
  clock.set(start + settleMs);
  assert.deepEqual([await round(), host.writes], ["again", ["close"]]);
});

test("a late merge is reported, and its branch deleted, only once the host names the merged commit", async (t) => {
  const { propose, git, round, host, lateMerges } = await cancelled(t);
  const pull = await propose();
  const merged = git.merge(pull);
  pull.mergedAs = null;
  assert.deepEqual([await round(), lateMerges, host.writes], ["again", [], []]);
  pull.mergedAs = merged.id;
  assert.deepEqual([await round(), lateMerges, host.writes], ["done", [merged.id], ["delete branch"]]);
});

test("a branch that somebody else has made under the bot's name is not deleted", async (t) => {
  const { advance, base, git, branch, round, host } = await cancelled(t);
  await advance({ parent: base });
  git.push(branch, { "theirs.txt": "" });
  assert.deepEqual([await round(), host.writes], ["done", []]);
});

test("a clean-up that has begun is recorded as finished, also if the branch is gone by then", async (t) => {
  const { advance, base, round, audited } = await cancelled(t);
  await advance({ parent: base, cleanUp: "begun" });
  assert.deepEqual([await round(), await audited()], ["done", ["pull-request.closed"]]);
});

test("the clean-up is not finished until the host has deleted the branch", async (t) => {
  const { propose, git, branch, round, host, progress } = await cancelled(t);
  await propose();
  git.deleteBranch(branch);
  host.deleteBranch = async () => ({ kind: "refused", refusal: unreachable });
  assert.equal(await round(), unreachable);
  host.deleteBranch = async () => ({ kind: "unknown", message: "No answer" });
  assert.equal(codeOf(await round()), "target-unreachable");
  host.deleteBranch = async () => ({ kind: "moved", message: "It is in use." });
  assert.deepEqual([await round(), (await progress()).cleanUp], ["again", "begun"]);
});

test("a merge that is recorded already is not reported as late", async (t) => {
  const { propose, git, advance, round, host, lateMerges } = await cancelled(t);
  const { id } = git.merge(await propose());
  await advance({ landed: { id, url: host.commitUrl(id), at: start, isExact: false } });
  assert.deepEqual([await round(), lateMerges, host.writes], ["done", [], ["delete branch"]]);
});
