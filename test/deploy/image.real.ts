// Runs the Dockerfile's steps in a temporary directory and tests that the result starts on its own.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { test } from "node:test";
import type { Sbom } from "../../deploy/sbom.ts";
import { readVersion } from "../../src/app/version.ts";
import { findHelm, runProgram } from "../../src/integrations/kubernetes/helm/program.ts";
import { programRunner } from "../../src/integrations/rendering/program.ts";
import { components, pinned } from "../cluster/components.ts";
import { kustomizeVersion } from "../support/real-renderer.ts";
import { buildArgs, makeImage, startedAs } from "./image.ts";

test("the steps of the Dockerfile make a program that runs with nothing else, and a list of what it is made of", async (t) => {
  const parent = mkdtempSync(join(tmpdir(), "countersign-image-"));
  t.after(() => rmSync(parent, { recursive: true, force: true }));
  const image = await makeImage(parent);
  const run = (...args: readonly string[]) =>
    execFileSync(join(image, "usr/bin/node"), [join(image, "app/dist/src/cli.js"), ...args], {
      env: {},
      cwd: "/",
      encoding: "utf8",
    });
  assert.match(run("--help"), /^ {2}start +run the bot$/m);
  assert.equal(run("--version"), `countersign ${readVersion()} (commit ${buildArgs.COMMIT?.slice(0, 12)})\n`);
  assert.match(run("risk", "--help"), /countersign risk/);
  const config = join(image, "app/countersign.example.yaml");
  assert.match(
    run("rbac", "--config", config, "--cluster=production", "--kubectl", "--reaper", "registry.example/bot:1"),
    /image: "?registry\.example\/bot:1/,
  );
  assert.ok(globSync("app/dist/compile-cache/*/*", { cwd: image }).length > 10, "the bot is compiled");
  assert.ok(!existsSync(join(image, "app/node_modules")), "the program has its libraries in it");
  for (const file of [
    "manifest.json",
    "countersign.schema.json",
    "HELM-LICENSE",
    "KUSTOMIZE-LICENSE",
    "dist/THIRD-PARTY-LICENSES",
  ])
    assert.ok(existsSync(join(image, "app", file)), file);

  const searchPath = (startedAs().env.PATH ?? "").split(":").map((directory) => join(image, directory));
  const helm = findHelm(searchPath.join(delimiter));
  assert.ok(helm !== null, "the bot finds helm");
  const tested = await pinned(components.find(({ name }) => name === "helm") ?? assert.fail());
  const args = ["version", "--template", "{{.Version}}"];
  assert.deepEqual(await runProgram(helm, "http://127.0.0.1:9", { args, withinMs: 30_000 }), {
    output: tested.version,
    error: null,
  });

  const kustomize = programRunner(searchPath.join(delimiter));
  assert.equal(await kustomize("kustomize", ["version"], new Map()), `v${kustomizeVersion}\n`);

  const sbom = JSON.parse(readFileSync(join(image, "app/sbom.cdx.json"), "utf8")) as Sbom;
  assert.equal(sbom.bomFormat, "CycloneDX");
  const versions = new Map(sbom.components.map(({ name, version }) => [name, version]));
  for (const one of ["@slack/bolt", "@kubernetes/client-node", "kysely"]) assert.ok(versions.has(one), one);
  assert.equal(versions.get("helm"), tested.version);
  assert.equal(versions.get("kustomize"), `v${kustomizeVersion}`);
  assert.equal(`v${versions.get("node")}\n`, String(execFileSync(join(image, "usr/bin/node"), ["--version"])));
  assert.ok(!versions.has("typescript"));
});
