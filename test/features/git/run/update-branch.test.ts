// Tests how a pull request that is behind is brought up to date, and which new heads the bot accepts.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { awaitMerge } from "../../../../src/features/git/run/await-merge.ts";
import { chooseBranch } from "../../../../src/features/git/run/naming.ts";
import { start } from "../../../approvals/make.ts";
import { newText, openStage, path, settleMs } from "./stage.ts";

const stage = await openStage();

async function behind(t: TestContext) {
  const staged = await stage(t);
  const { acting, run, clock, git } = staged;
  git.protections.set("main", { needsUpToDate: true });
  const pull = await staged.propose();
  git.push("main", { "README.md": "Unrelated.\n" });
  return { ...staged, pull, watch: (waits = 1) => awaitMerge(acting, run, clock.afterLooks(waits)) };
}

type Staged = Awaited<ReturnType<typeof behind>>;

for (const method of ["merge", "rebase"] as const)
  test(`after a ${method} without an answer and a crash, the new head is checked, waits for its checks, and is merged`, async (t) => {
    const { watch, host, git, pull, audited } = await behind(t);
    host.settings = { ...host.settings, checksStartWithinMs: 5_000 };
    host.updateBranch = async () => ({ kind: "unknown", message: git.update(pull, method).id });
    await watch();
    assert.deepEqual([await watch(3), host.writes], [null, []]);
    assert.deepEqual([await watch(5), host.writes, git.read("main", path)], [null, ["merge"], newText]);
    assert.deepEqual((await audited()).slice(0, 3), ["write.intended", "write.failed", "pull-request.updated"]);
  });

const forgeries: Record<string, (staged: Staged) => readonly [readonly string[], object]> = {
  "another file": ({ git, pull }) => [
    [pull.head, git.get("main").id],
    { "README.md": "Unrelated.\n", "extra.txt": "" },
  ],
  "another value": ({ git }) => [[git.get("main").id], { [path]: "tag: v0\n" }],
  "another mode": ({ git }) => [[git.get("main").id], { [path]: { content: newText, mode: "100755" } }],
  "a base that is not in the branch": ({ git }) => [
    [git.store([git.get("main").id], { "extra.txt": "" }).id],
    { [path]: newText },
  ],
  // A merge of this would take the newer base's commit back.
  "an older base as its last parent": ({ git, base }) => [
    [git.get("main").id, base],
    { "README.md": null, [path]: newText },
  ],
  "none of the base's changes": ({ git, pull }) => [[pull.head, git.get("main").id], {}],
};

test("Guarantee (git): After the bot's update of a pull request, only the approved change on a newer base counts as its head", async (t) => {
  for (const [what, forge] of Object.entries(forgeries)) {
    const staged = await behind(t);
    const { host, git, branch, watch } = staged;
    const [parents, files] = forge(staged);
    host.updateBranch = async () => {
      git.setBranch(branch, git.store(parents, { ...files }).id);
      return { kind: "done", value: null };
    };
    assert.match((await watch(3)) ?? "", /^Somebody pushed/, what);
  }
});

test("an update that the bot did not ask for is a push like any other", async (t) => {
  const { git, pull, watch } = await behind(t);
  git.update(pull, "merge");
  assert.match((await watch()) ?? "", /^Somebody pushed/);
});

test("nothing is updated during a halt, or once the digest differs", async (t) => {
  const { watch, halt, set, host, git } = await behind(t);
  await halt();
  assert.deepEqual([await watch(), host.writes], [null, []]);
  await set("halted", null);
  git.push("main", { [path]: "tag: v3\n" });
  assert.match((await watch()) ?? "", /^Not merged: /);
  assert.deepEqual(host.writes, []);
});

test("an update is sent again only once the first can't take effect any more", async (t) => {
  const { watch, host, clock } = await behind(t);
  const { updateBranch } = host;
  host.updateBranch = async () => ({ kind: "unknown", message: "No answer" });
  await watch();
  host.updateBranch = updateBranch;
  assert.deepEqual([await watch(2), host.writes], [null, []]);
  clock.set(start + settleMs);
  assert.deepEqual([await watch(), host.writes], [null, ["update"]]);
});

test("a branch that keeps moving fails the request after five updates", async (t) => {
  const { watch, host, git } = await behind(t);
  const { updateBranch } = host;
  host.updateBranch = (...given) =>
    updateBranch(...given).finally(() => git.push("main", { "README.md": `${host.writes.length}` }));
  assert.match((await watch(20)) ?? "", /still behind main after 5 updates/);
  assert.equal(host.writes.length, 5);
});

test("a host that says so only at the merge gets the update then, and one that is wrong gets none", async (t) => {
  const { watch, host, git } = await behind(t);
  git.protections.clear();
  host.merge = async () => ({ kind: "moved", message: "It is behind.", isBehind: true });
  assert.deepEqual([await watch(4), host.writes], [null, ["update"]]);
});

test("the branch keeps its name once a call may have created it, whatever the template says then", async (t) => {
  const { run, host, id, stored, advance, base } = await stage(t);
  host.settings = { ...host.settings, branchTemplate: "new/{id}" };
  assert.equal(await chooseBranch(run, await stored()), `new/${id}`);
  assert.equal(await chooseBranch(run, await advance({ parent: base })), `countersign/${id}`);
  assert.equal(await chooseBranch(run, await advance({ branch: "old/name" })), "old/name");
});
