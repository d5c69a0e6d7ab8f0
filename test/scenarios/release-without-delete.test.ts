// Tests applied releases under a policy that allows apply, and has no rule for delete.
import assert from "node:assert/strict";
import { test } from "node:test";
import { job } from "../support/applied.ts";
import { nextImage, startReleaseEnv } from "../support/applied-releases.ts";
import { configMap } from "../support/config-maps.ts";

const { release, send, type } = await startReleaseEnv("", "verbs: apply");

test("Guarantee (policy): Whoever may only apply deletes nothing by an undo, by --prune or by replacing a Job", async () => {
  const kept = configMap("kept", { a: "1" });
  const { id } = await release([kept, configMap("dropped", { a: "1" }), job("once")], "--release plain");

  for (const answer of [
    await type(`undo ${id}`),
    await send([kept], "--release plain --prune"),
    await send([job("once", nextImage)]),
  ])
    assert.match(answer, /It also deletes (ConfigMap|Job)/);
});
