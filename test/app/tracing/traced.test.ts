// Tests that tracing leaves the lookup of clusters as it is.
import assert from "node:assert/strict";
import { test } from "node:test";
import { tracedClusters } from "../../../src/app/tracing/traced.ts";
import type { Clusters } from "../../../src/core/ports/clusters.ts";
import { noSpans } from "../../../src/core/ports/spans.ts";

test("a cluster that is not configured stays unknown with tracing on", () => {
  const none: Clusters = { all: () => [], get: () => null, as: () => none };
  assert.equal(tracedClusters(none, noSpans).get("prod"), null);
});
