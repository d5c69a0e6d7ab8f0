// Tests how the program finds its packaged Node.js when an older version starts it.
import assert from "node:assert/strict";
import { test } from "node:test";
import manifest from "../../package.json" with { type: "json" };
import { isTooOld, packagedNodes } from "../../src/cli/node-24.ts";

test("every Node that npm may install beside the program is looked for", () => {
  const packages = packagedNodes.map((file) => file.slice(0, file.indexOf("/")));
  assert.deepEqual(packages.toSorted(), Object.keys(manifest.optionalDependencies).toSorted());
});

test("any Node before the one that package.json demands is too old", () => {
  assert.equal(manifest.engines.node, ">=20", "npm does not warn about a Node that hands over");
  assert.deepEqual(["18.20.8", "20.20.2", "23.11.1", "24.0.0", "26.1.0"].map(isTooOld), [
    true,
    true,
    true,
    false,
    false,
  ]);
});
