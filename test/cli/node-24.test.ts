// Tests how the program finds its packaged Node.js when an older version starts it.
import assert from "node:assert/strict";
import { test } from "node:test";
import manifest from "../../package.json" with { type: "json" };
import { isTooOld, outdatedNodeWarning, packagedNodes } from "../../src/cli/node-24.ts";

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

test("an early Node 24 is told that it is too old, and no platform gets one", () => {
  for (const version of ["24.0.0", "24.9.9", "24.18.0"])
    assert.match(outdatedNodeWarning(version) ?? "", /is too old: Countersign supports 24\.18\.1 and newer/, version);
  for (const version of ["24.18.1", "24.100.0", "26.0.0-rc.1", ...Object.values(manifest.optionalDependencies)])
    assert.equal(outdatedNodeWarning(version), null, version);
});
