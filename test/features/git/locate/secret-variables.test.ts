// Tests that an edit is refused if it depends on a Flux variable from a Secret, and which variable the refusal names.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../../src/core/refusal.ts";
import { checkSecretVariables } from "../../../../src/features/git/locate/secret-variables.ts";
import { formatPlaceholder } from "../../../../src/kubernetes/gitops/placeholders.ts";
import { refusedAs } from "../../../commands/make.ts";
import { configMap } from "../../../support/config-maps.ts";

const secret = (variable) => formatPlaceholder({ variable, secrets: ["vars"] }, "");
const noPlace = refuse("no-place-in-git", "No file sets it.", "Change it in Git.");

const workload = { group: "apps", kind: "Deployment", namespace: "shop", name: "web" };
const deployment = (replicas) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", namespace: "shop" },
  spec: { replicas, minReadySeconds: 30, template: { spec: { containers: [{ name: "app", image: "shop/web:1.0" }] } } },
});
const release = (values, name = "web") => ({
  apiVersion: "helm.toolkit.fluxcd.io/v2",
  kind: "HelmRelease",
  metadata: { name, namespace: "shop" },
  spec: { values },
});

const replicas = { path: ["spec", "replicas"], value: 5 };
const delay = { path: ["spec", "minReadySeconds"], value: 60 };
const image = { path: ["spec", "template", "spec", "containers", { name: "app" }, "image"], value: "shop/web:1.1" };

/** The release is `live` in the cluster, and its parent renders it as `inGit`. The search ends with `located`. */
function check(fields, { rendered = deployment(3), live = release({}), inGit = live, located = noPlace }) {
  const [app, parent] = [{ title: "HelmRelease web", object: live, related: [] }, { title: "Kustomization apps" }];
  const renders = { search: { app, parent, workload }, before: async (of) => [of === app ? rendered : inGit] };
  return checkSecretVariables(renders, fields, async () => located);
}

/** An edit that also changes these lines of a file in a ConfigMap. */
function editOf(...texts) {
  const [before, after] = texts.map((lines) => configMap("settings", { "app.conf": lines.join("\n") }));
  return { renders: [{ app: { title: "Kustomization apps" }, changed: [{ before, after }] }] };
}

test("a field that a Secret sets is not edited", async () => {
  const result = await check([replicas], { rendered: deployment(secret("COUNT")), located: { renders: [] } });
  assert.match(refusedAs(result), /^cannot-render: .* COUNT may come from Secret vars.* the field that would change/);
});

test("an edit that replaces a Secret's variable elsewhere is refused with that variable's name", async () => {
  const located = editOf([secret("HOST"), secret("PORT")], [secret("HOST"), "8080"]);
  assert.match(
    refusedAs(await check([replicas], { located })),
    /^cannot-render: .* PORT may come from Secret vars.* a field of ConfigMap settings that would change/,
  );
});

test("an edit may change the other lines of a text that has a Secret's variable", async () => {
  const located = editOf([secret("HOST"), "workers=3"], [secret("HOST"), "workers=5"]);
  assert.equal(await check([replicas], { located }), located);
});

test("if no file has the value, the refusal names the variable that sets it in the app's definition", async () => {
  const live = release({ replicaHost: "db", retries: 3, replicaCount: 3, tag: "1.0", delay: 30 });
  const inGit = release(Object.fromEntries(Object.keys(live.spec.values).map((key) => [key, secret(key)])));
  for (const [fields, variable] of [
    [[replicas], "replicaCount"],
    [[image], "tag"],
    [[delay], "delay"],
    // The replicas are as wanted already.
    [[{ ...replicas, value: 3 }, image], "tag"],
  ])
    assert.match(
      refusedAs(await check(fields, { live, inGit })),
      new RegExp(
        `^cannot-render: In Kustomization apps, the variable ${variable} .* the definition of HelmRelease web`,
      ),
    );
});

test("a variable that sets another value is not given as the reason", async () => {
  const [live, inGit] = [release({ host: "db" }), release({ host: secret("HOST") })];
  assert.deepEqual(await check([replicas], { live, inGit }), noPlace);
});

test("if a Secret sets the app's name, the refusal names that variable", async () => {
  const result = await check([replicas], { inGit: release({}, secret("APP")) });
  assert.match(refusedAs(result), /^cannot-render: .* APP may come .* the name or namespace of HelmRelease web/);
});
