// Tests `countersign wait`, the process of the chart's maintenance pod.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { runCli } from "./capture.ts";

test("wait needs no configuration, and ends with 0 on SIGTERM", async (t) => {
  const child = spawn(process.execPath, ["src/cli.ts", "wait"], { env: { COUNTERSIGN_CONFIG: "missing.yaml" } });
  t.after(() => void child.kill("SIGKILL"));
  const ended = once(child, "close");
  assert.match(String(await once(child.stdout, "data")), /^Waiting for SIGTERM/);
  child.kill("SIGTERM");
  assert.deepEqual(await ended, [0, null]);
});

test("wait takes no argument", async () => {
  assert.equal((await runCli(["wait", "5m"])).code, 2);
});
