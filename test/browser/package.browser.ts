// Tests that the packed program runs the demo without TypeScript or any other package.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { workers } from "../../deploy/bundle.ts";
import { assets, builtName } from "../../src/integrations/pictures/assets.ts";
import { installedPackage } from "../support/installed.ts";
import { startDemoProcess } from "./demo-process.ts";

const repository = join(import.meta.dirname, "../..");

test("the packed files run the demo by themselves", async (t) => {
  const parent = mkdtempSync(join(tmpdir(), "countersign-package-"));
  t.after(() => rmSync(parent, { recursive: true, force: true }));
  // Away from the Node that npm installed beside it.
  const packed = join(parent, "packed");
  cpSync((await installedPackage()).root, packed, { recursive: true });
  const files = globSync("**", { cwd: packed });
  const pageFiles = globSync("demo/slack/page/**/*.{html,css,js}", { cwd: repository });
  for (const path of [
    ...workers.map(({ out }) => `dist/${out}.js`),
    ...Object.values(assets).map((asset) => `dist/src/integrations/pictures/${builtName(asset)}`),
    ...pageFiles.map((file) => `dist/${file}`),
    ...globSync("deploy/{runbooks,helm}/**/*.{yaml,json,tpl}", { cwd: repository }),
    "dist/demo/database/worker.js",
    "dist/src/cli.js",
    "dist/src/operator-kit.js",
    "dist/types/src/operator-kit/index.d.ts",
    "dist/THIRD-PARTY-LICENSES",
    "manifest.json",
    "countersign.schema.json",
    ...globSync("examples/**/*.*", { cwd: repository }),
  ])
    assert.ok(files.includes(path), `${path} is packed`);
  assert.deepEqual(
    files.filter((path) => path.endsWith(".ts") && path.startsWith("dist/") && !path.startsWith("dist/types/")),
    [],
  );
  const checked = execFileSync(process.execPath, [
    ...[join(packed, "dist/src/cli.js"), "policy", "check"],
    join(packed, "countersign.example.yaml"),
  ]);
  assert.match(String(checked), /rules/);
  const script = 'console.log(typeof (await import("countersign/operator-kit")).serveOperator)';
  const imported = execFileSync(process.execPath, ["--input-type=module", "-e", script], { cwd: packed });
  assert.equal(String(imported).trim(), "function");
  const demo = await startDemoProcess({
    command: process.execPath,
    args: [join(packed, "dist/src/cli.js"), "demo", "--port", "0"],
    directory: parent,
    env: process.env,
    withinMs: 30_000,
  });
  t.after(() => demo.stop());
  const page = await fetch(demo.pageUrl);
  assert.match(await page.text(), /<title>/);
  const state = await fetch(`${demo.pageUrl}page/api/state?as=U0ANA0001`);
  assert.equal(state.status, 200);
  assert.equal(await demo.stop(), 0, "Ctrl-C is a clean end");
});
