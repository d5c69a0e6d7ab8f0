// Tests that an older Node.js is told what the program needs.
import assert from "node:assert/strict";
import { test } from "node:test";
import manifest from "../../package.json" with { type: "json" };
import { checkNodeVersion } from "../../src/cli/node-version.ts";

test("any Node before the one that package.json demands is too old", () => {
  assert.equal(manifest.engines.node, ">=26");
  for (const version of ["20.20.2", "24.21.0", "25.9.0"])
    assert.match(checkNodeVersion(version), new RegExp(`^Countersign needs Node 26 or newer, and this is ${version}`));
  for (const version of ["26.0.0", "26.15.1", "100.0.0"]) assert.equal(checkNodeVersion(version), null, version);
});

test("a Node that was built without Temporal is refused at the start", () => {
  assert.match(checkNodeVersion("26.15.1", false), /needs a Node with Temporal/);
});
