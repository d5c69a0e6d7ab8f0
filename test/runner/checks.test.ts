// Which files `npm test` lints.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { planCheck } from "./checks.ts";
import { makeProject } from "./project.ts";

function makeClone(t: TestContext, branch = "main") {
  const { directory } = makeProject(t, { "same.ts": "1", "edited.ts": "2", "removed.ts": "3" });
  const settings = ["-c", "user.name=Ana", "-c", "user.email=ana@example.com", "-c", "commit.gpgsign=false"];
  const git = (...args: readonly string[]) => execFileSync("git", [...settings, ...args], { cwd: directory });
  const commit = () => {
    git("add", ".");
    git("commit", "--quiet", "--message=Save");
  };
  git("init", "--quiet", `--initial-branch=${branch}`);
  commit();
  return {
    directory,
    git,
    commit,
    write: (file: string) => writeFileSync(join(directory, file), file),
    linted: () => planCheck("lint-changed", directory).command.filter((word) => word.startsWith(".")),
  };
}

test("the changed files are linted: committed, edited and new ones", (t) => {
  const clone = makeClone(t);
  clone.git("update-ref", "refs/remotes/origin/main", "HEAD");
  assert.deepEqual(planCheck("lint-changed", clone.directory), {
    name: "lint of 0 files changed since main",
    command: [],
  });

  clone.write("committed.ts");
  clone.commit();
  for (const file of ["edited.ts", "new file.ts", "README.md"]) clone.write(file);
  rmSync(join(clone.directory, "removed.ts"));

  assert.deepEqual(clone.linted(), ["./committed.ts", "./edited.ts", "./new file.ts"]);
});

test("every file is linted after a change of the rules, or where main is unknown", (t) => {
  const clone = makeClone(t);
  clone.write("biome.exemptions.jsonc");

  assert.deepEqual(clone.linted(), ["."]);
  assert.deepEqual(makeClone(t, "other").linted(), ["."]);
});
