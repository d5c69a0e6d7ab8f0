// Tests which entries a full BoundedMap drops.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BoundedMap } from "../../src/core/bounded-map.ts";

test("a full map drops its oldest key, which reading or replacing does not change", () => {
  const map = new BoundedMap<string, number>(2).set("a", 1).set("b", 2).set("a", 3);
  assert.deepEqual([map.get("a"), map.size], [3, 2]);
  assert.deepEqual([...map.set("c", 4).keys()], ["b", "c"]);
});

test("setNewest makes a key the last to be dropped", () => {
  const map = new BoundedMap<string, number>(2).set("a", 1).set("b", 2).setNewest("a", 3);
  assert.deepEqual([...map.keys()], ["b", "a"]);
  assert.deepEqual([...map.setNewest("c", 4).keys()], ["a", "c"]);
});

test("a map that clears holds as many entries, and then starts again", () => {
  const map = new BoundedMap<string, number>(2, "clear").set("a", 1).set("b", 2);
  assert.equal(map.size, 2);
  assert.deepEqual([...map.set("c", 3)], [["c", 3]]);
});
