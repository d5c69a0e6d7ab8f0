// Tests from outside that a node keeps to its sandbox, and that nothing of it outlives a killed run.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "../cluster/until.ts";
import { busybox } from "./images.ts";

const sh = (script) => execFileSync("sh", ["-c", script], { encoding: "utf8" });
const machine = () =>
  sh(
    "cat /proc/mounts; ip -brief link; cd /proc/sys; cat vm/overcommit_memory kernel/panic* kernel/hostname net/ipv4/ip_forward",
  );

test("a node has no route out, changes no setting of the machine, and is gone after SIGKILL", async (t) => {
  const before = machine();
  const runner = spawn(process.execPath, ["test/node/run.ts", "--serve"], { stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => runner.kill("SIGKILL"));
  const [printed] = await Promise.race([once(runner.stdout, "data"), once(runner, "exit")]);
  const [enter, folder] = /^bash \S+ (\S+)/.exec(String(printed));
  sh(`${enter} kubectl run idle --image ${busybox} -- sleep 600`);
  sh(`${enter} kubectl wait --for=condition=Ready pod/idle --timeout=90s`);
  const routes = (where) => sh(`${enter} ${where} ip route`).match(/^\S+/gm);
  assert.deepEqual(routes(""), ["10.88.0.0/16"]);
  assert.deepEqual(routes("kubectl exec idle --"), ["10.88.0.0/16", "10.96.0.0/24"]);
  assert.equal(machine(), before);

  // A cgroup can be removed only when its last process has ended.
  const paths = [folder, ...readFileSync(join(folder, "cgroups"), "utf8").trim().split("\n")];
  assert.ok(paths.length > 5 && paths.every(existsSync));
  runner.kill("SIGKILL");
  await until({ what: "the clean-up", withinMs: 30_000 }, async () => (paths.some(existsSync) ? undefined : true));
  assert.equal(machine(), before);
});
