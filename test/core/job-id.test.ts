// Tests how a stored job's id is split.
import assert from "node:assert/strict";
import { test } from "node:test";
import { jobIdParts } from "../../src/core/ids.ts";

test("the parts of a job's id follow its kind, and empty ones keep their place", () => {
  assert.deepEqual(jobIdParts("remind:r-4k7m2qx:2:turn-1"), ["r-4k7m2qx", "2", "turn-1"]);
  assert.deepEqual(jobIdParts("deployments::acme/shop"), ["", "acme/shop"]);
  assert.deepEqual(jobIdParts("prune"), []);
});
