// Tests which finalizers a change of a release is said to remove.
import assert from "node:assert/strict";
import { test } from "node:test";
import { riskFactsOf } from "../../../src/approvals/risks/risks.ts";
import { shownObjectChange } from "../../../src/changes/release.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { previewTouchedObjects } from "../../../src/features/helm/model/objects.ts";
import type { FoundRelease } from "../../../src/features/helm/model/release.ts";

const serviceKind = { group: "", version: "v1", kind: "Service", resource: "services", namespaced: true };
const service = (finalizers: readonly string[], metadata = {}) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web", finalizers, ...metadata },
});
const [ofChart, ofController] = ["shop.example/of-chart", "shop.example/of-controller"];

async function risksWith(finalizers: readonly string[], { metadata = {}, kind = serviceKind } = {}) {
  const cluster = {
    info: { name: "production" },
    kindOfManifest: async () => kind,
    read: async () => service([ofChart, ofController], metadata),
  };
  const touched = await previewTouchedObjects({ cluster, newest: { namespace: "shop" } } as unknown as FoundRelease, {
    old: { objects: [service([ofChart])], isServerSide: false },
    next: { objects: [service(finalizers)], isServerSide: false },
  });
  assert.ok(!isRefusal(touched));
  const risks = riskFactsOf(touched.map(shownObjectChange));
  return risks.filter(({ kind }) => kind === "finalizer-removal");
}

test("a release removes only the finalizers that its chart drops", async () => {
  assert.deepEqual(await risksWith([ofChart]), []);
  assert.match((await risksWith([]))[0].says, /loses the finalizer shop.example\/of-chart\./);
});

test("a chart's finalizer is its own, unless the object is being deleted or a controller's goes with it", async () => {
  const isOwn = async (options = {}) => (await risksWith([], options)).map((risk) => risk.isOwnFinalizer === true);
  assert.deepEqual(await isOwn(), [true]);
  assert.deepEqual(await isOwn({ metadata: { deletionTimestamp: "2026-11-18T12:00:00Z" } }), [false]);
  // Helm replaces the whole list of a custom resource.
  assert.deepEqual(await isOwn({ kind: { ...serviceKind, group: "shop.example" } }), [false]);
});
