// CI leaves out a slow tier only where no changed file can affect it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { findChangedFiles, listedPages, slowTiers, tiersAffectedBy, unaffectedTiers } from "./affected.ts";
import { makeProject } from "./project.ts";

const tiersRunFor = (changed: readonly string[] | null): readonly string[] =>
  slowTiers.filter((tier) => !unaffectedTiers(changed).includes(tier));

test("pages, default tests, a tier's own tests and the benchmark affect only what reads them", () => {
  assert.deepEqual(tiersRunFor(["docs/new/page.md", "CHANGELOG.md", "test/core/new.test.ts"]), []);
  assert.deepEqual(tiersRunFor(["docs/operate/helm-chart.md"]), ["real"]);
  assert.deepEqual(tiersRunFor(["test/store/new.postgres.ts", "bench/new.ts"]), ["postgres", "bench"]);
});

test("any other file, an unknown base, or no change at all runs every tier", () => {
  for (const file of [
    "src/a.ts",
    "src/a.md",
    "demo/a.ts",
    "test/support/a.ts",
    "docs/a.json",
    "package.json",
    ".ci/run",
  ])
    assert.deepEqual(tiersRunFor(["CHANGELOG.md", file]), slowTiers, file);
  assert.deepEqual(tiersRunFor(null), slowTiers);
  assert.deepEqual(tiersRunFor([]), slowTiers);
});

/** The files of this repository that a file names in a string: by an import, a URL or a path from the root. */
function filesNamedIn(file: string): readonly string[] {
  const names = [...readFileSync(file, "utf8").matchAll(/"([\w./-]+\.(?:ts|md))"/g)].map(([, name = ""]) => name);
  return names.map((name) => (name.startsWith(".") ? join(dirname(file), name) : name)).filter(existsSync);
}

test("every page and test file that a tier's code names counts as affecting that tier", () => {
  assert.deepEqual(
    listedPages.filter((page) => !existsSync(page)),
    [],
  );
  const endings = globSync("test/**/*.*.ts");
  for (const tier of slowTiers) {
    const reached = new Set(
      tier === "bench" ? ["bench/run.ts"] : endings.filter((file) => file.endsWith(`.${tier}.ts`)),
    );
    assert.ok(reached.size > 0, tier);
    for (const file of reached)
      if (/^(test|bench)\/.*\.ts$/.test(file)) for (const named of filesNamedIn(file)) reached.add(named);
    assert.deepEqual(
      [...reached].filter((file) => !tiersAffectedBy(file).includes(tier)),
      [],
      tier,
    );
  }
});

test("the changes since a base include both names of a moved file, and what is not committed", (t) => {
  const { directory } = makeProject(t, { "code.ts": "code" });
  const env = { PATH: process.env.PATH, HOME: directory };
  const git = (...args: readonly string[]): string =>
    execFileSync("git", ["-c", "user.name=Test", "-c", "user.email=test@acme.example", ...args], {
      cwd: directory,
      env,
      encoding: "utf8",
      stdio: "pipe",
    });
  git("init");
  git("add", ".");
  git("commit", "-m", "Base");
  git("mv", "code.ts", "code.md");
  git("commit", "-m", "Move");
  writeFileSync(join(directory, "new.ts"), "");
  assert.deepEqual(findChangedFiles("HEAD~1", directory), ["code.md", "code.ts", "new.ts"]);
  for (const base of [undefined, "", "no-such-commit", "--all"]) assert.equal(findChangedFiles(base, directory), null);
});
