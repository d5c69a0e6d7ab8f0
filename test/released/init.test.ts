// Tests that the files that a past release's `countersign init` wrote still work.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { clusterSetup } from "../../src/cli/init/cluster-setup.ts";
import { type Draft, YamlFile } from "../../src/cli/init/draft.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { compileSchema } from "../../src/config/compile-schema.ts";
import type { Schema } from "../../src/core/config/settings.ts";
import { runCli } from "../cli/capture.ts";
import { releases } from "./releases.ts";

/** The context of the kubeconfig with which init was run. */
const contexts: Readonly<Record<string, string>> = { a0ea4e8: "production", "8f88b5e": "admin" };

for (const { name, directory, text } of releases.filter((one) => existsSync(join(one.directory, "init")))) {
  const file = (named: string): string => join(directory, "init", named);

  test(`${name}: the configuration that init wrote loads, for the pod and with its watches`, () => {
    const { clusters, file: written } = readConfig(file("countersign.yaml"));
    assert.deepEqual(
      clusters.map(({ access }) => access.kind),
      ["in-cluster"],
    );
    assert.equal(written.watches?.account, "watches");
  });

  test(`${name}: the cases that init wrote pass, without a warning`, async () => {
    const { code, out, err } = await runCli(["policy", "test", file("countersign.test.yaml")]);
    assert.equal(code, 0, `${out}${err}`);
    assert.match(`${out}${err}`, /^All [1-9][0-9]* cases are as expected\.\n$/);
  });

  test(`${name}: the chart takes the values that init wrote, with the files that its helm command sets`, () => {
    const chart = (named: string): string => readFileSync(join("deploy/helm/countersign", named), "utf8");
    const takes = compileSchema<unknown>(JSON.parse(chart("values.schema.json")) as Schema);
    const [defaults, written] = [parse(chart("values.yaml")), parse(text("init/values.yaml"))];
    const values = {
      ...defaults,
      ...written,
      image: { ...defaults.image, ...written.image },
      config: text("init/countersign.yaml"),
      rbac: { ...defaults.rbac, objects: text("init/rbac-production.yaml") },
    };
    assert.ok(takes(values), JSON.stringify(takes.errors));
  });

  test(`${name}: the next init finds in the RBAC manifest how its cluster was set up`, () => {
    const draft: Draft = {
      config: new YamlFile(file("countersign.yaml"), ""),
      cases: new YamlFile(file("countersign.test.yaml"), ""),
      values: new YamlFile(file("values.yaml"), ""),
      podKubeconfig: null,
      secrets: new Map(),
      otherFiles: new Map(),
      addedClusters: new Map(),
      knownClusters: new Map(),
      buildsImage: false,
      isRotation: false,
      addsSignIn: false,
      manualSteps: [],
    };
    const { context, bot } = clusterSetup(draft, "production") ?? assert.fail("it finds nothing");
    assert.equal(context, contexts[name]);
    assert.deepEqual(bot, { kind: "ServiceAccount", namespace: "countersign", name: "countersign" });
  });
}
