// Tests, on a real repository, that a release takes only benchmark figures from after the last release.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { benchmarks, soak } from "../../bench/benchmark.ts";
import { readResults } from "../../bench/quotes.ts";
import { checkBounds, checkFigures, readSaved } from "../../deploy/release/figures.ts";

function createHistory(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), "countersign-figures-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  const options = { cwd: root, env: { PATH: process.env.PATH } };
  const git = (...args: readonly string[]): string =>
    String(execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], options)).trim();
  const commit = (): string => {
    git("commit", "--allow-empty", "--message=change");
    return git("rev-parse", "HEAD");
  };
  git("init", "--initial-branch=main");
  const runs = { before: { commit: commit() }, released: { commit: commit() }, after: { commit: commit() } };
  git("tag", "v0.3.0");
  return { root, git, runs };
}

test("a release refuses figures of the last release, from before it, and of no known commit", (t) => {
  const { root, git, runs } = createHistory(t);
  git("tag", "v0.2.0", runs.released.commit);
  const fresh = { after: runs.after, changed: { commit: `${runs.after.commit}-dirty-1234567` } };
  assert.equal(checkFigures("v0.3.0", fresh, root), null);
  const all = { ...runs, none: { commit: null }, unknown: { commit: "a".repeat(40) } };
  assert.match(
    checkFigures("v0.3.0", all, root) ?? "",
    /v0\.2\.0 .*: before, released, none, unknown\.\n.*npm run bench/,
  );
});

test("a release without a tag counts too, and missing history is no way around the check", (t) => {
  const { root, git, runs } = createHistory(t);
  const folder = join(root, "test/released/last");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "commit.txt"), `${runs.released.commit}\n`);
  assert.match(checkFigures("v0.3.0", runs, root) ?? "", /: before, released\./);
  writeFileSync(join(folder, "commit.txt"), "a".repeat(40));
  assert.throws(() => checkFigures("v0.3.0", runs, root), /age of the benchmark figures is unknown/);
  git("clone", "--quiet", "--depth=1", `file://${root}`, "shallow");
  assert.match(checkFigures("v0.3.0", runs, join(root, "shallow")) ?? "", /git fetch --unshallow/);
});

test("a release checks every run that the pages quote", () => {
  assert.deepEqual(readSaved(), readResults());
});

test("every benchmark has a saved run for a release to check", () => {
  assert.deepEqual(Object.keys(readSaved().runs).sort(), [...benchmarks, soak].map(({ name }) => name).sort());
});

test("a release refuses a quick run and a missed bound, but not a missed aim", () => {
  const saved = { runs: { logs: { quick: false } }, figures: [{ name: "logs.time", met: false }] };
  assert.equal(checkBounds(saved), null);
  assert.match(checkBounds({ ...saved, runs: { logs: { quick: true } } }), /--quick.*: logs\./);
  assert.match(
    checkBounds({ ...saved, figures: [{ name: "logs.memory", met: false, decides: true }] }),
    /logs\.memory/,
  );
});
