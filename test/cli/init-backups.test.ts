// Tests that `init` sets up the daily backups, and has the admin save the keys.
import assert from "node:assert/strict";
import { test } from "node:test";
import { commandsIn, inCluster, onMachine, startInitEnv } from "./init-env.ts";

const approvers = ["--approvers", "ben,chloe,finn"];

test("on a machine the backups get a directory of their own, and init says if it shares the store's disk", async (t) => {
  const { init, yaml, path, read } = await startInitEnv(t);
  for (const wrong of [".countersign/backups", "countersign-checkpoints"])
    assert.match((await init([...onMachine, ...approvers, "--backup-directory", path(wrong)])).err, /is inside the/);

  const { out } = await init([...onMachine, ...approvers]);
  assert.deepEqual(yaml("countersign.yaml").backup, { directory: path("countersign-backups") });
  assert.match(out, /countersign-backups shares a disk with the store/);
  assert.match(commandsIn(out).join("\n"), /start.*\n.*backup --keys \S*countersign-keys\.json/);
  assert.match(read(".gitignore"), /^countersign-keys\.json$.*^countersign-backups\/$/ms);
});

test("in a cluster the keys are saved from the pod once it runs, and only after the first run", async (t) => {
  const { init } = await startInitEnv(t);
  const { out } = await init([...inCluster, ...approvers]);
  assert.match(commandsIn(out).at(-1) ?? "", /rollout status .* \(umask 077; set -C; kubectl .* backup --keys - > /);
  assert.doesNotMatch((await init(["--add", "alerts", "--on-call", "ana", "--overwrite"])).out, /--keys/);
});
