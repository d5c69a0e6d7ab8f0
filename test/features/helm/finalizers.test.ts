// Tests which finalizers a change of a release is said to remove.
import assert from "node:assert/strict";
import { test } from "node:test";
import { availabilityRisks } from "../../../src/approvals/risks/availability.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { previewTouchedObjects } from "../../../src/features/helm/model/objects.ts";
import type { FoundRelease } from "../../../src/features/helm/model/release.ts";

const kind = { group: "", version: "v1", kind: "Service", resource: "services", singular: "service", namespaced: true };
const service = (...finalizers: string[]) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web", finalizers },
});
const cluster = {
  info: { name: "production" },
  kindOfManifest: async () => kind,
  read: async () => service("of-chart", "of-controller"),
};

async function risksWith(...finalizers: string[]): Promise<string> {
  const touched = await previewTouchedObjects({ cluster, newest: { namespace: "shop" } } as unknown as FoundRelease, {
    old: { objects: [service("of-chart")], isServerSide: false },
    next: { objects: [service(...finalizers)], isServerSide: false },
  });
  assert.ok(!isRefusal(touched));
  return touched.flatMap(({ change }) => availabilityRisks(change).map(({ says }) => says)).join();
}

test("a release removes only the finalizers that its chart drops", async () => {
  assert.equal(await risksWith("of-chart"), "");
  assert.match(await risksWith(), /loses the finalizer of-chart\./);
});
