// Tests that the undo which `apply` offers spells out nothing that its card hides.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../src/core/refusal.ts";
import { openVerbHarness } from "./harness.ts";

test("the undo does not hold the value of a Secret that the manifest leaves as it is", async (t) => {
  const shared = { apiVersion: "v1", metadata: { name: "vault", namespace: "shop" } };
  const secret = { ...shared, kind: "Secret", type: "Opaque", data: { word: btoa("open-sesame") } };
  const configMap = (word: string) => ({ ...shared, kind: "ConfigMap", data: { word } });
  const harness = await openVerbHarness({}, [secret, configMap("open-sesame")]);
  t.after(() => harness.close());
  const manifest = [secret, configMap("new")].map((object) => JSON.stringify(object)).join("\n---\n");
  const plan = await harness.plan("apply --conflicts take", manifest);
  assert.ok(!isRefusal(plan));
  assert.equal(plan.changes.length, 1);
  assert.doesNotMatch(JSON.stringify(plan.undo), /open-sesame/);
});
