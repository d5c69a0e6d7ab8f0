// Tests which gaps of a listing an answer folds away.
import assert from "node:assert/strict";
import { test } from "node:test";
import { gapParts } from "../../src/changes/render/gaps.ts";
import { joinDistinctGaps } from "../../src/core/gaps.ts";
import { foldParts } from "../../src/core/messages/folded.ts";
import type { ListQuery } from "../../src/core/ports/clusters.ts";
import { isRefusal, refuse } from "../../src/core/refusal.ts";
import { createLister } from "../../src/kubernetes/live/list.ts";

test("namespaces that the person may not list are folded away, and other gaps are shown", async () => {
  const cluster = {
    info: { name: "prod" },
    kinds: async () => [{ resource: "pods", group: "", namespaced: true }],
    namespaces: async () => ["shop", "data"],
    list: async ({ namespace }: ListQuery) =>
      namespace === "shop" ? { items: [] } : refuse("cluster-forbids", "Forbidden by cluster prod.", "Ask its admin."),
  };
  const list = await createLister(cluster as never, null);
  assert.ok(!isRefusal(list));
  const listed = await list("pods.");
  assert.deepEqual(gapParts(joinDistinctGaps([listed, listed, { gaps: ["dev is down."] }])), [
    { kind: "small", text: ["Not read: dev is down."] },
    ...foldParts("Only the namespaces that you may read", [
      { kind: "small", text: ["Not read: pods on prod outside shop: you may not list them in all namespaces."] },
    ]),
  ]);
});
