// Tests the cause that a refusal names when a release's chart does not render its stored manifest.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Json } from "../../../src/core/json/json.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { renderUpgrade } from "../../../src/integrations/kubernetes/helm/render-upgrade.ts";

async function refusalFor(templates: readonly Json[]): Promise<string> {
  const release = { version: 1, manifest: "kind: Service", config: {}, chart: { templates } };
  const chart = { path: "./chart", files: new Map(), crds: [] };
  const dryRun = async () => ({ ...release, manifest: "" });
  const place = { cluster: "production", namespace: "web", name: "blog" };
  const result = await renderUpgrade(
    { place, release, charts: { running: chart, next: chart }, dryRun, cachedDryRun: dryRun, key: new Uint8Array(32) },
    { assignments: [] },
  );
  assert.ok(isRefusal(result));
  return `${result.message} ${result.hint}`;
}

test("a stored chart without templates is named as the cause", async () => {
  assert.match(await refusalFor([]), /Helm release blog has no templates/);
  assert.match(await refusalFor([{ name: "templates/service.yaml", data: "" }]), /random or time-based fields/);
});
