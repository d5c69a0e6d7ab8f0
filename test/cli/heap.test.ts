// Tests which heap sizes follow from a container's limit and the operator's own flags.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findHeapUser, heapFlags } from "../../src/cli/heap.ts";

const cases: readonly (readonly [limitMi: number | null, given: string, flags: string])[] = [
  [null, "", "--max-old-space-size=1536 --max-semi-space-size=32 --initial-old-space-size=160"],
  [256, "", "--max-old-space-size=128 --max-semi-space-size=16"],
  [512, "", "--max-old-space-size=384 --max-semi-space-size=16 --initial-old-space-size=144"],
  [1_024, "--enable-source-maps", "--max-old-space-size=768 --max-semi-space-size=32 --initial-old-space-size=160"],
  [512, "--max-old-space-size=200", "--max-semi-space-size=16"],
  [512, "--max-old-space-size-percentage=50", "--max-semi-space-size=16"],
  [512, "--max_semi_space_size=4", "--max-old-space-size=384 --initial-old-space-size=144"],
  [512, "--initial-old-space-size=64", "--max-old-space-size=384 --max-semi-space-size=16"],
  [512, "--max-heap-size=400", ""],
];

for (const [limitMi, given, flags] of cases)
  test(`a limit of ${limitMi} Mi with “${given}” adds “${flags}”`, () => {
    const added = heapFlags(limitMi === null ? null : limitMi * 2 ** 20, given);
    assert.equal(added.join(" "), flags);
    assert.deepEqual(heapFlags(null, [given, ...added].join(" ")), [], "the process is replaced only once");
  });

test("doctor --workloads leaves most of the container to the bot", () => {
  const users = ["start", "doctor --config c.yaml --workloads shop", "doctor"].map((line) =>
    findHeapUser(line.split(" ")),
  );
  assert.deepEqual(users, ["bot", "check", null]);
  assert.deepEqual(heapFlags(2 ** 30, "", "check"), ["--max-old-space-size=256", "--max-semi-space-size=8"]);
});
