// Tests that Git ignores the secrets, keys, store and backups of an installation, and lets Git judge.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { onMachine, startInitEnv } from "./init-env.ts";

const first = [...onMachine, "--approvers", "ben,chloe,finn"];
const privateFiles = [
  "countersign.env",
  "countersign.kubeconfig",
  "countersign-alerts.token",
  "countersign-keys.json",
  ".countersign/keys/requests.key",
  "countersign-checkpoints/newest",
  "countersign-backups/daily.backup",
  "trial.backup",
];

function assertIgnored(cwd: string): void {
  const options = { cwd, env: { PATH: process.env.PATH }, encoding: "utf8" } as const;
  execFileSync("git", ["init", "--quiet"], options);
  const ignored = execFileSync("git", ["check-ignore", "countersign.yaml", ...privateFiles], options);
  assert.deepEqual(ignored.trim().split("\n"), privateFiles);
}

test("a first init adds to a .gitignore that names only some of the files", async (t) => {
  const { init, path, read, directory } = await startInitEnv(t);
  writeFileSync(path(".gitignore"), "# countersign-keys.json\r\ncountersign.env\r\nours");
  assert.match((await init(first)).out, /Wrote .*\.gitignore/);
  assertIgnored(directory);
  assert.match(
    read(".gitignore"),
    /^# countersign-keys\.json\r\ncountersign\.env\r\nours\r\ncountersign\.kubeconfig\r\n/,
  );
  assert.doesNotMatch((await init(["--add", "rbac"])).out, /gitignore/);
});

test("a later init writes or completes the .gitignore, which needs no restart", async (t) => {
  const { init, path, directory } = await startInitEnv(t);
  await init(first);
  assertIgnored(directory);

  rmSync(path(".gitignore"));
  assert.match((await init(["--add", "rbac"])).out, /Wrote \S*\.gitignore\.\n.*All files are up to date/s);
  assertIgnored(directory);

  writeFileSync(path(".gitignore"), "countersign.env\n");
  await init(["--add", "tokens", "--overwrite"]);
  assertIgnored(directory);
});

test("this repository's .gitignore has all that init would add", async (t) => {
  const { init, path, read, directory } = await startInitEnv(t);
  copyFileSync(".gitignore", path(".gitignore"));
  assertIgnored(directory);

  const { code, out, err } = await init(first);
  assert.equal(code, 0, out + err);
  assert.equal(read(".gitignore"), readFileSync(".gitignore", "utf8"));
});
