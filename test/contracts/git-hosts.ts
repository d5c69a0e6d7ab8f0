// The contract of the port to a Git repository, for the fakes of all hosts and for a real Gitea.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { FakeCheckState, FakeProtection } from "../../demo/fakes/system/git/fake-repository.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { GitRepository, HostAnswer, NewCommit, PullRequest } from "../../src/core/ports/git.ts";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import { undecidedBlock } from "../../src/integrations/system/git/answers.ts";
import { longPause } from "../support/pause.ts";
import { refused } from "./systems.ts";

/** One repository, in which the bot is an admin. Every branch of `contractBranches` starts with `contractFiles`. */
export interface GitBed {
  open(settings?: JsonObject): GitRepository;
  /** Somebody else's commit to a file that exists. */
  push(branch: string, path: string, content: string): Promise<string>;
  protect(branch: string, rules: FakeProtection): Promise<void>;
  setCheck(commit: string, name: string, state: FakeCheckState): Promise<void>;
  approve(number: number): Promise<void>;
  archive(isArchived: boolean): Promise<void>;
  modeOf(commit: string, path: string): Promise<string | undefined>;
}

const values = "apps/shop ü/values #1.yaml";
const before = "\uFEFFimage: shop:1 # größe\r\nreplicas: 2";
const after = before.replace("shop:1", "shop:2");

export const contractFiles = {
  [values]: { content: before },
  "run.sh": { content: "echo 1\n", mode: "100755" },
  "notes.txt": { content: "one\n" },
  "latin1.txt": { content: Buffer.from([0x67, 0xf6, 0x0a]) },
  "apps/inside": { content: "../notes.txt", mode: "120000" },
  "apps/outside": { content: "../../beside", mode: "120000" },
  ".gitattributes": { content: ".gitattributes export-ignore\nbase/hidden export-ignore\nbase/id.txt export-subst\n" },
  "base/hidden/a.yaml": { content: "a: 1\n" },
  "base/id.txt": { content: "$Format:%H$\n" },
};

export const contractBranches = [
  "release/direct",
  "moved",
  "guarded",
  "merged",
  "pushed",
  "conflict",
  "ruled",
  "optional",
  "behind",
  "signed",
];

export function given<T>(value: T | Refusal | null): T {
  assert.ok(value !== null && !isRefusal(value), JSON.stringify(value));
  return value;
}

export function doneWith<T>(answer: HostAnswer<T>): T {
  assert.ok(answer.kind === "done", JSON.stringify(answer));
  return answer.value;
}

export const refusalIn = (answer: HostAnswer<unknown>): string => refused("refusal" in answer ? answer.refusal : null);
export const deadlineMs = 120_000;

export function changeOf(branch: string, parent: string, isNewBranch = false): NewCommit {
  return {
    branch,
    parent,
    isNewBranch,
    message: `Set shop to 2\n\nRequest: ${branch}`,
    files: [{ path: values, before, after }],
  };
}

/** Commits to `bot/BASE`, and opens a pull request from there. */
export async function propose(git: GitRepository, base: string): Promise<PullRequest> {
  const branch = `bot/${base}`;
  doneWith(await git.commit(changeOf(branch, given(await git.head(base)).commit, true), deadlineMs));
  return doneWith(await git.openPullRequest({ branch, base, title: "Set shop to 2", body: "Why" }, deadlineMs));
}

/** A real host works some things out in the background. */
export async function settled(
  git: GitRepository,
  number: number,
  isSo: (pull: PullRequest) => boolean,
): Promise<PullRequest> {
  for (let tries = 0; ; tries += 1) {
    const pull = given(await git.pullRequest(number));
    if (isSo(pull)) return pull;
    assert.ok(tries < 2_000, JSON.stringify(pull));
    await longPause();
  }
}

export function gitHostContract(host: string, bed: GitBed): void {
  const git = bed.open({ checksStartWithin: "0s" });
  const headOf = async (branch: string) => given(await git.head(branch)).commit;
  const blockedBy = (number: number, block: PullRequest["blockedBy"]) =>
    settled(git, number, (one) => one.blockedBy === block);
  /** Gitea may decide anew between the read and the merge. The bot then tries again at its next poll. */
  async function mergeWhenFree(number: number, head: string): Promise<string> {
    await blockedBy(number, null);
    const answer = await git.merge(number, head, deadlineMs);
    const isUndecided = answer.kind === "refused" && answer.refusal.message.includes(undecidedBlock.statusText);
    return isUndecided ? mergeWhenFree(number, head) : doneWith(answer);
  }

  test(`${host}: a branch has a head, and a commit or an unknown name has none`, async () => {
    const main = given(await git.head("main"));
    assert.deepEqual([await git.head(""), await git.head("HEAD")], [main, main]);
    for (const name of ["gone", main.commit, "../branches/main"]) assert.equal(await git.head(name), null, name);
    assert.match(refused(await bed.open({ name: "acme/gone" }).head("main")), /shows no repository acme\/gone/);
  });

  test(`${host}: a file is read byte for byte, and only if it is a regular file of UTF-8`, async () => {
    const main = await headOf("main");
    assert.equal(await git.readFile(main, values), before);
    for (const path of ["gone/a.yaml", "apps/../notes.txt"]) assert.equal(await git.readFile(main, path), null);
    assert.match(refused(await git.readFile(main, "latin1.txt")), /is not UTF-8 text/);
    assert.match(refused(await git.readFile(main, "apps/inside")), /is not a regular file/);
    refused(await git.readFile("1".repeat(40), values));
  });

  test(`${host}: a tree has the commit's files, whatever .gitattributes do to its archive`, async () => {
    const names = await git.withTree(await headOf("main"), async (directory) => {
      for (const [path, file] of Object.entries(contractFiles))
        if (!("mode" in file)) assert.deepEqual(readFileSync(join(directory, path)), Buffer.from(file.content), path);
      assert.equal(readFileSync(join(directory, "apps/inside"), "utf8"), "one\n");
      assert.ok(existsSync(join(directory, "run.sh")));
      return readdirSync(join(directory, "apps")).sort();
    });
    assert.deepEqual(names, ["inside", "shop ü"]);
    refused(await git.withTree("1".repeat(40), async () => null));
  });

  test(`${host}: a commit changes exactly its files, keeps their modes, and is listed`, async () => {
    const branch = "release/direct";
    const parent = await headOf(branch);
    const wanted = changeOf(branch, parent);
    const files = [...wanted.files, { path: "run.sh", before: "echo 1\n", after: "echo 2\n" }];
    const made = doneWith(await git.commit({ ...wanted, files }, deadlineMs));
    assert.deepEqual([made.id, made.parents, made.message.trim()], [await headOf(branch), [parent], wanted.message]);
    const read = await Promise.all([values, "run.sh", "notes.txt"].map((path) => git.readFile(made.id, path)));
    assert.deepEqual(read, [after, "echo 2\n", "one\n"]);
    assert.equal(await bed.modeOf(made.id, "run.sh"), "100755");
    const next = await bed.push(branch, "notes.txt", "two\n");
    const { commits, isComplete } = given(await git.commitsBetween(parent, next));
    assert.deepEqual([commits.map(({ id }) => id), commits[1], isComplete], [[next, made.id], made, true]);
    const changed = given(await git.changedFiles(parent, next)).toSorted((a, b) => a.path.localeCompare(b.path));
    assert.deepEqual(
      changed,
      [values, "notes.txt", "run.sh"].map((path) => ({ path, isEdited: true })),
    );
    assert.deepEqual(await git.commitsBetween(next, parent), { commits: [], isComplete: true });
    refused(await git.commitsBetween("1".repeat(40), next));
    refused(await git.commitsBetween(next, "1".repeat(40)));
  });

  test(`${host}: nothing is committed on a branch that has moved, or to a file that differs`, async () => {
    const parent = await headOf("moved");
    const head = await bed.push("moved", "notes.txt", "two\n");
    const differs = { ...changeOf("moved", head), files: [{ path: "notes.txt", before: "one\n", after: "" }] };
    for (const wanted of [
      changeOf("moved", parent),
      changeOf("moved", parent, true),
      changeOf("gone", parent),
      differs,
    ])
      assert.equal((await git.commit(wanted, deadlineMs)).kind, "moved");
    assert.equal(await headOf("moved"), head);
  });

  test(`${host}: a protected branch takes no commit, and no merge before its checks and its review`, async () => {
    await bed.protect("guarded", { checks: ["ci/test"], needsReview: true });
    const parent = await headOf("guarded");
    assert.match(refusalIn(await git.commit(changeOf("guarded", parent), deadlineMs)), /takes only pull requests/);
    const { number, head } = await propose(git, "guarded");
    for (const [state, block] of [
      [null, "checks"],
      ["pending", "checks"],
      ["failed", "failed"],
      ["passed", "review"],
    ] as const) {
      if (state !== null) await bed.setCheck(head, "ci/test", state);
      await blockedBy(number, block);
      assert.match(refusalIn(await git.merge(number, head, deadlineMs)), /can't be merged/);
    }
    assert.equal(await headOf("guarded"), parent);
    await bed.approve(number);
    assert.equal(await mergeWhenFree(number, head), await headOf("guarded"));
  });

  test(`${host}: a pull request waits for any check, is merged once, and is found after its branch is gone`, async () => {
    assert.equal(await git.findPullRequest("bot/merged"), null);
    const { number, head, url } = await propose(git, "merged");
    await bed.setCheck(head, "lint", "pending");
    assert.equal(given(await git.pullRequest(number)).blockedBy, "checks");
    await bed.setCheck(head, "lint", "passed");
    const mergedAs = await mergeWhenFree(number, head);
    assert.equal(doneWith(await git.merge(number, head, deadlineMs)), mergedAs);
    assert.deepEqual([await headOf("merged"), await git.readFile(mergedAs, values)], [mergedAs, after]);
    assert.equal((await git.closePullRequest(number)).kind, "moved");
    for (const _ of [1, 2]) doneWith(await git.deleteBranch("bot/merged"));
    assert.equal(await git.head("bot/merged"), null);
    const merged = { number, head, url, mergedAs, state: "merged", base: "merged", blockedBy: null, statusText: "" };
    assert.deepEqual(await git.findPullRequest("bot/merged"), merged);
  });

  test(`${host}: a pull request that somebody has pushed to is not merged, and can be closed`, async () => {
    const { number, head } = await propose(git, "pushed");
    const again = await git.openPullRequest(
      { branch: "bot/pushed", base: "pushed", title: "Again", body: "" },
      deadlineMs,
    );
    assert.equal(again.kind, "moved");
    const pushed = await bed.push("bot/pushed", "notes.txt", "mine\n");
    await settled(git, number, (one) => one.head === pushed);
    assert.equal((await git.merge(number, head, deadlineMs)).kind, "moved");
    for (const _ of [1, 2]) doneWith(await git.closePullRequest(number));
    assert.equal(given(await git.findPullRequest("bot/pushed")).state, "closed");
    assert.equal((await git.merge(number, pushed, deadlineMs)).kind, "moved");
  });

  test(`${host}: a change of the same line in the base is a conflict`, async () => {
    const { number, head } = await propose(git, "conflict");
    await bed.push("conflict", values, before.replace("shop:1", "shop:3"));
    await blockedBy(number, "conflict");
    refusalIn(await git.merge(number, head, deadlineMs));
  });

  const kindsOf = async (branch: string, settings: JsonObject = {}) => {
    const preview = { ownBranch: "bot/new", message: "Set shop to 2", paths: [values] };
    return given(await bed.open(settings).obstacles(branch, preview)).map(({ kind }) => kind);
  };

  test(`${host}: checks, reviews, a protection and an archive are known before a commit`, async () => {
    await bed.protect("ruled", { checks: ["ci/test"], needsReview: true });
    assert.deepEqual(await kindsOf("ruled"), ["wait", "person"]);
    assert.deepEqual(await kindsOf("ruled", { delivery: "commit" }), ["blocked"]);
    assert.deepEqual(await kindsOf("main", { delivery: "commit" }), []);
    await bed.archive(true);
    assert.match(given(await git.obstacles("main"))[0]?.message ?? "", /is archived/);
    await bed.archive(false);
  });

  test(`${host}: a rule about signatures blocks a bot whose commits the host neither signs nor exempts`, async () => {
    await bed.protect("signed", { needsSignatures: true });
    assert.deepEqual(await kindsOf("signed"), host.startsWith("GitLab") ? [] : ["blocked"]);
  });

  test(`${host}: the newest run of a check counts, and only one that is not required can be ignored`, async () => {
    const lenient = bed.open({ checksStartWithin: "0s", ignoreChecks: ["title*"] });
    const { number, head } = await propose(git, "optional");
    for (const state of ["failed", "passed"] as const) await bed.setCheck(head, "ci/test", state);
    await blockedBy(number, null);
    await bed.setCheck(head, "title lint", "failed");
    assert.match((await blockedBy(number, "failed")).statusText, /^title lint\. .*`ignoreChecks`/);
    // Gitea may be deciding anew whether it can be merged.
    assert.equal((await settled(lenient, number, (one) => one.blockedBy !== "checks")).blockedBy, null);
    await bed.protect("optional", { checks: ["title lint"] });
    assert.doesNotMatch(
      (await settled(lenient, number, (one) => one.blockedBy === "failed")).statusText,
      /ignoreChecks/,
    );
  });

  test(`${host}: a pull request that is behind is brought up to date, and then has only its own change`, async () => {
    const updating = bed.open({ checksStartWithin: "0s", rebase: true });
    const { number, head } = await propose(git, "behind");
    const onto = await bed.push("behind", "notes.txt", "two\n");
    await bed.protect("behind", { needsUpToDate: true });
    await settled(updating, number, (one) => one.blockedBy === "behind");
    refusalIn(await updating.merge(number, head, deadlineMs));
    const update = { number, head, onto, branch: "bot/behind", message: "Update", files: changeOf("", "").files };
    doneWith(await updating.updateBranch(update, deadlineMs));
    const next = (await settled(updating, number, (one) => one.head !== head && one.blockedBy === null)).head;
    assert.equal((await updating.updateBranch(update, deadlineMs)).kind, "moved");
    const added = given(await git.commitsBetween(onto, next)).commits;
    assert.equal(added.find(({ id }) => id === next)?.parents.at(-1), onto);
    assert.ok(added.every(({ id }) => id === next || id === head));
    assert.deepEqual(await git.changedFiles(onto, next), [{ path: values, isEdited: true }]);
    const merged = doneWith(await updating.merge(number, next, deadlineMs));
    assert.deepEqual([await git.readFile(merged, values), await git.readFile(merged, "notes.txt")], [after, "two\n"]);
  });
}
