// Tests the package's hooks with the real npm, on a project whose build writes one file: they leave a checkout as it was.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import manifest from "../../package.json" with { type: "json" };
import { plainEnv } from "../support/installed.ts";
import { pause } from "../support/pause.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";

const env = { ...plainEnv(process.env), PATH: [dirname(process.execPath), process.env.PATH].join(delimiter) };
const npm = (cwd: string, ...args: readonly string[]) =>
  spawnSync("npm", [...args, "--offline", "--no-audit"], { cwd, env, encoding: "utf8" });
const original = JSON.stringify({ name: "small", version: "1.0.0", type: "module", scripts: manifest.scripts });
const manifestIn = (folder: string) => readFileSync(join(folder, "package.json"), "utf8");

function checkout(t: TestContext, build = 'process.getBuiltinModule("fs").writeFileSync("built", "")'): string {
  const folder = dirname(writeTemporaryFile(t, "package.json", original));
  mkdirSync(join(folder, "deploy"));
  for (const file of globSync("deploy/*.ts")) cpSync(file, join(folder, file));
  writeFileSync(join(folder, "deploy/build.ts"), build);
  return folder;
}

test("npm install builds nothing, and npm pack does", (t) => {
  const folder = checkout(t);
  assert.deepEqual([npm(folder, "install").status, existsSync(join(folder, "built"))], [0, false]);
  assert.match(npm(folder, "pack", "--json").stdout, /"path": "built"/);
  assert.equal(manifestIn(folder), original);
});

test("after a failed build, nothing is packed", (t) => {
  const folder = checkout(t, "process.exit(1)");
  assert.equal(npm(folder, "pack").status, 1);
  assert.deepEqual([globSync("*.tgz", { cwd: folder }), manifestIn(folder)], [[], original]);
});

test("package.json comes back after npm has failed to write the package", async (t) => {
  const folder = checkout(t);
  assert.match(npm(folder, "pack", "--pack-destination", "package.json/none").stderr, /ENOTDIR/);
  while (globSync("*.orig", { cwd: folder }).length > 0) await pause();
  assert.equal(manifestIn(folder), original);
});

test("a checkout that is installed as a folder is built, and keeps its package.json", (t) => {
  const folder = checkout(t);
  assert.equal(npm(dirname(writeTemporaryFile(t, "package.json", "{}")), "install", folder).status, 0);
  assert.deepEqual([existsSync(join(folder, "built")), manifestIn(folder)], [true, original]);
});
