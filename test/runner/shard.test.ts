// The shards of a run together run everything once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { planRun } from "./plan.ts";
import { filesOfShard, parseShard } from "./shard.ts";
import { planTierRun } from "./tier-plan.ts";

const shardsOf = (count: number): readonly (readonly string[])[] =>
  Array.from({ length: count }, (_, place) => ["--shard", `${place + 1}/${count}`]);

for (const args of [[], ["--full"]])
  test(`the shards of ${["npm test", ...args].join(" ")} run each file once, and types and lint once`, () => {
    const whole = planRun(args);
    const shards = shardsOf(3).map((shard) => planRun([...args, ...shard]));

    assert.deepEqual(shards.flatMap(({ files }) => files).toSorted(), whole.files);
    assert.deepEqual(
      shards.flatMap(({ checks }) => checks),
      whole.checks,
    );
    assert.match(shards[1].note, /^Shard 2\/3 has \d+ of \d+ files\./);
  });

test("the shards of a tier run each file once", () => {
  const files = shardsOf(2).flatMap((shard) => planTierRun(["real", ...shard]).files);
  assert.deepEqual(files.toSorted(), planTierRun(["real"]).files);
});

test("a shard gets the same files in whatever order they were named", () => {
  assert.deepEqual(filesOfShard(["c", "a", "b", "a"], parseShard("1/2")), ["a", "c"]);
});

test("a value that is not I/N with I from 1 to N is refused", () => {
  for (const text of ["", "2", "0/2", "3/2", "1/0", "-1/2", "1.5/2", "1/2/3", "a/b", "1/2 ", "1/1e3"])
    assert.throws(() => parseShard(text), {
      message: `--shard takes I/N with I from 1 to N, such as 2/4, not "${text}".`,
    });
});

test("a shard without a file is refused", () => {
  assert.throws(() => planRun(["test/runner/shard.test.ts", "--shard", "2/2"]), {
    message: "Shard 2/2 would run nothing: the run has only 1 file. Use fewer shards.",
  });
});
