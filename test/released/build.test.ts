// Tests what the build of a past release does without its commit, and that no further program is kept in Git.
import assert from "node:assert/strict";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { temporaryDirectory } from "../store/samples.ts";
import { builtRelease } from "./build.ts";
import { earlyReleases, releases } from "./releases.ts";

test("a commit that the clone lacks fails with what to type, unless its program is in the cache", async (t) => {
  const [commit, cache] = ["1".repeat(40), temporaryDirectory(t)];
  await assert.rejects(builtRelease(commit, cache), /commit 1{40}.*git fetch --unshallow/);
  assert.deepEqual(readdirSync(cache), []);
  const archive = join(cache, `release-${commit}.tgz`);
  writeFileSync(archive, "");
  assert.equal(await builtRelease(commit, cache), archive);
});

test("each release since 0.2.0 names its commit, and keeps no program", () => {
  for (const { directory, text } of releases.filter((release) => !earlyReleases.includes(release))) {
    assert.match(text("commit.txt"), /^[0-9a-f]{40}\n$/);
    assert.ok(!existsSync(join(directory, "program.tgz")), directory);
  }
});
