// Tests the cache of trees on disk.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { type Fill, TreeCache } from "../../../src/integrations/system/git/tree-cache.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";

/** It holds two trees. */
function cacheIn(t: TestContext) {
  const parent = dirname(writeTemporaryFile(t, "other", ""));
  const cache = new TreeCache(parent, 20);
  const filled: string[] = [];
  const fill =
    (key: string): Fill =>
    async ({ directory, reserve }) => {
      filled.push(key);
      await reserve(10);
      writeFileSync(join(directory, "file"), key);
      return [];
    };
  const use = (key: string, work = async (directory: string) => directory) =>
    cache.use({ repository: "r", commit: key }, fill(key), work);
  return { parent, cache, filled, use };
}

test("calls at the same time share one download, in a private folder", async (t) => {
  const { use, filled } = cacheIn(t);
  const [one, other] = await Promise.all([use("a"), use("a")]);
  assert.deepEqual([one, filled, statSync(dirname(one)).mode & 0o777], [other, ["a"], 0o700]);
});

test("the tree that was used longest ago makes room", async (t) => {
  const { use, filled } = cacheIn(t);
  for (const key of ["a", "b", "a", "c", "a", "b"]) await use(key);
  assert.deepEqual(filled, ["a", "b", "c", "b"]);
  assert.equal(readdirSync(dirname(await use("a"))).length, 2);
});

test("a tree in use is never removed, and the cache refuses rather than grows", async (t) => {
  const { use } = cacheIn(t);
  await use("a", async (directory) => {
    await use("b");
    await use("c", async (inner) => {
      await assert.rejects(use("d"), /The cache of repositories is full/);
      return inner;
    });
    assert.ok(existsSync(join(directory, "file")));
    return directory;
  });
});

test("a half-written tree is removed and fetched again", async (t) => {
  const { cache, use } = cacheIn(t);
  const broken: Fill = async ({ directory }) => {
    writeFileSync(join(directory, "half"), "");
    throw new Error("cut off");
  };
  await assert.rejects(
    cache.use({ repository: "r", commit: "a" }, broken, async () => assert.fail("used")),
    /cut off/,
  );
  const directory = await use("a");
  assert.deepEqual([readdirSync(directory), readdirSync(dirname(directory)).length], [["file"], 1]);
});

test("what dead processes have left is removed, and nothing else", async (t) => {
  const { parent, cache, use } = cacheIn(t);
  // No system gives out a process id as high as the last.
  const [alive = "", ...dead] = [process.ppid, process.pid, 2 ** 30].map((pid) => `countersign-trees-${pid}-old`);
  for (const name of [alive, ...dead]) mkdirSync(join(parent, name, "0"), { recursive: true });
  await use("a");
  cache.close();
  assert.deepEqual(readdirSync(parent).sort(), [alive, "other"]);
});
