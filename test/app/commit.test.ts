// Tests finding the commit of sources with the real Git: in a checkout, with changes, in an archive, and in another project.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { detectCommit, shortCommit } from "../../src/app/commit.ts";

function checkout(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), "countersign-commit-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  const git = (...args: readonly string[]) => execFileSync("git", args, { cwd: root, env: { PATH: process.env.PATH } });
  for (const file of [".gitattributes", "deploy/commit.txt", "package.json"]) cpSync(file, join(root, file));
  git("init", "--quiet", "--initial-branch=main");
  git("add", ".");
  git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--quiet", "--message=first");
  return { root, git, head: String(git("rev-parse", "HEAD")).trim() };
}

test("a checkout has its commit whatever is untracked, and each change gives another tag", (t) => {
  const { root, head } = checkout(t);
  writeFileSync(join(root, "countersign.yaml"), "");
  assert.equal(detectCommit(root), head);
  const changed = ["a", "b"].map((text) => {
    writeFileSync(join(root, "package.json"), text);
    return shortCommit(detectCommit(root) ?? "");
  });
  for (const tag of changed) assert.match(tag, new RegExp(`^${head.slice(0, 12)}-dirty-[0-9a-f]{7}$`));
  assert.notEqual(changed[0], changed[1]);
});

test("an archive knows its commit, and a copy inside another repository does not take that one's", (t) => {
  const { root, git, head } = checkout(t);
  const [archived, copied] = [join(root, "archived"), join(root, "copied")];
  mkdirSync(archived);
  execFileSync("tar", ["-x", "-C", archived], { input: git("archive", "HEAD") });
  assert.equal(detectCommit(archived), head);
  cpSync(join(root, "deploy"), join(copied, "deploy"), { recursive: true });
  assert.equal(detectCommit(copied), null);
});
