// Renders Flux's apps with the real kustomize and helm.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { type JsonObject, textAt } from "../../../src/core/json/json.ts";
import { realRenderer } from "../../support/real-renderer.ts";
import { assertRefused, configMap, helmRelease, jobOf, treeOf, value } from "./jobs.ts";

const renderer = await realRenderer();
after(() => renderer.close());

const hook = (name: string, events: string): JsonObject => ({
  ...configMap(name),
  metadata: { name, annotations: { "helm.sh/hook": events } },
});

test("Guarantee (git): A HelmRelease is rendered with the hooks that its upgrade runs", async (t) => {
  const chart = {
    "web/Chart.yaml": { apiVersion: "v2", name: "web", version: "1.0.0" },
    "web/templates/plain.yaml": configMap("plain"),
    "web/templates/migrate.yaml": hook("migrate", "pre-install, Pre-Upgrade"),
    "web/templates/warm.yaml": hook("warm", "test,post-upgrade"),
    "web/templates/seed.yaml": hook("seed", "post-install"),
    "web/templates/check.yaml": hook("check", "test"),
  };
  const patch = { target: { kind: "ConfigMap" }, patch: "- {op: add, path: /patched, value: '+'}" };
  const postRenderers = [{ kustomize: { patches: [patch] } }];
  const render = (spec: JsonObject, more = {}) =>
    renderer.render(jobOf(helmRelease({ chart: "./web" }, spec), treeOf(t, { ...chart, ...more })));
  const names = async (spec: JsonObject, more = {}) =>
    value(await render(spec, more))
      .map((object) => textAt(object, "metadata", "name") + textAt(object, "patched"))
      .toSorted();
  assert.deepEqual(await names({}), ["migrate", "plain", "warm"]);
  assert.deepEqual(await names({ upgrade: { disableHooks: true } }), ["plain"]);
  assert.deepEqual(await names({ postRenderers }), ["migrate+", "plain+", "warm+"]);
  assert.deepEqual(await names({ postRenderers, postRenderStrategy: "nohooks" }), ["migrate", "plain+", "warm"]);

  // Kustomize refuses two objects of one name.
  const twin = { "web/templates/warm.yaml": hook("plain", "pre-upgrade") };
  assert.deepEqual(await names({ postRenderers }, twin), ["migrate", "plain", "plain+"]);
  assert.deepEqual(await names({ postRenderers, postRenderStrategy: "separate" }, twin), [
    "migrate+",
    "plain+",
    "plain+",
  ]);
  assertRefused(await render({ postRenderers, postRenderStrategy: "combined" }, twin), /kustomize failed/);
});
