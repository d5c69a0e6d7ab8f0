// Tests `backup` and `restore` as processes: through pipes, and killed at each step.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { compileCache } from "../../runner/node-settings.ts";
import { nodeArgs } from "../../support/from-sources.ts";
import { entriesOf, restoredOf } from "./contract.ts";
import { installation } from "./installation.ts";

test("a backup goes through the standard output and input, without a temporary directory", async (t) => {
  const [from, to] = [installation(t), installation(t)];
  await from.live(2_000);
  const run = (argv: readonly string[], input?: Buffer) =>
    spawnSync(process.execPath, nodeArgs("src/cli.ts", ...argv), {
      env: { ...compileCache, TMPDIR: "/nowhere" },
      input,
    });
  const taken = run(["backup", "-", "--config", from.config]);
  assert.equal(taken.status, 0, String(taken.stderr));
  assert.match(String(taken.stderr), /2000 entries.*These keys are not in the backup/s);
  assert.ok(taken.stdout.length > 65_536, "more than a pipe holds");
  const pins = ["--data-directory", to.data, "--checkpoints", to.checkpoints];
  const restored = run(["restore", "-", "--config", from.config, ...pins], taken.stdout);
  assert.equal(restored.status, 0, String(restored.stderr));
  assert.deepEqual(readdirSync(to.data).sort(), ["store.db", "store.lock"]);
  assert.equal(await entriesOf(to), 2_000);
});

test("a restore that is killed leaves the old store, or the whole new one with its setting", async (t) => {
  const here = installation(t);
  await here.live(2);
  const file = await here.backUp();
  // As a bot that was killed leaves it: the newest entries are only in the WAL.
  const killed = join(here.directory, "killed");
  const store = await here.open();
  await here.append(store, 3);
  cpSync(here.data, killed, { recursive: true });
  await store.close();
  assert.ok(statSync(join(killed, "store.db-wal")).size > 0);
  const left: string[] = [];
  for (let step = 1; !left.includes("2 entries, restored"); step += 1) {
    const there = installation(t);
    cpSync(killed, there.data, { recursive: true });
    const child = spawnSync(
      process.execPath,
      nodeArgs(join(import.meta.dirname, "dying-child.ts"), there.data, file, `${step}`),
    );
    assert.equal(child.signal, "SIGKILL", String(child.stderr));
    left.push(`${await entriesOf(there)} entries, ${(await restoredOf(there)) === null ? "as before" : "restored"}`);
    await there.ok("restore", file);
    assert.equal(await entriesOf(there), 2);
  }
  assert.deepEqual([...new Set(left)], ["5 entries, as before", "2 entries, restored"]);
  assert.ok(left.length >= 5, "while writing, before each link, before the rename, and after it");
});
