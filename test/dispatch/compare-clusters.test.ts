// Tests that only the same known uid makes a cluster with a new name a renamed one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareClusters } from "../../src/dispatch/renames/compare.ts";

test("a cluster is renamed only if the new name has its uid, and two unknown uids are not the same", () => {
  const cluster = (name, uid) => [{ name, environment: "live", uid }];
  for (const [before, after, expected] of [
    ["a", "a", "renamed"],
    ["a", "b", "removed"],
    ["", "", "removed"],
  ]) {
    const kinds = compareClusters(cluster("eu-1", before), cluster("eu-2", after)).map(({ kind }) => kind);
    assert.deepEqual(kinds, [expected], `“${before}” and “${after}”`);
  }
});
