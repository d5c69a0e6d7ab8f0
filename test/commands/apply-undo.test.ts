// Tests that the undo which `apply` offers spells out nothing that its card hides.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../src/core/refusal.ts";
import { user } from "../support/config-maps.ts";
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
  assert.equal(plan.applied.hasUndo, false);
});

test("a word that a Secret has too takes no undo from an object that keeps it", async (t) => {
  const metadata = { name: "vault", namespace: "shop" };
  const secret = { apiVersion: "v1", kind: "Secret", metadata, type: "Opaque", data: { type: btoa("postgresql") } };
  const database = (image: string) => user("orders-db", { container: { name: "postgresql", image } });
  const harness = await openVerbHarness({}, [secret, database("registry.example/postgresql:17")]);
  t.after(() => harness.close());
  const manifest = [secret, database("registry.example/postgresql:18")].map((object) => JSON.stringify(object));
  const plan = await harness.plan("apply --conflicts take", manifest.join("\n---\n"));
  assert.ok(!isRefusal(plan));
  assert.equal(plan.applied.hasUndo, true);
});
