// Tests how a program is run, with scripts in its place: its environment, its limits, and its temporary folder.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { ProgramLimits } from "../../../src/integrations/rendering/execute.ts";
import { programRunner } from "../../../src/integrations/rendering/program.ts";
import { treeOf } from "./jobs.ts";

function run(t: TestContext, script: string, limits: Partial<ProgramLimits> = {}, files = {}): Promise<string> {
  const { directory } = treeOf(t, { helm: `#!/bin/sh\n${script}\n` });
  chmodSync(join(directory, "helm"), 0o700);
  return programRunner(directory, limits)("helm", [], new Map(Object.entries<string>(files)));
}

test("Guarantee (git): a render's program gets nothing of the bot's environment, and its folder is removed", async (t) => {
  const lines = (await run(t, "env")).trim().split("\n");
  const env = new Map(lines.map((line) => [line.split("=")[0], line.split("=")[1] ?? ""]));
  const own = [...env.keys()].filter((name) => !["PWD", "SHLVL", "_"].includes(name ?? ""));
  assert.deepEqual(own.toSorted(), ["HELM_NO_PLUGINS", "HOME", "TMPDIR"]);
  assert.match(env.get("HOME") ?? "", /countersign-render-/);
  assert.equal(existsSync(env.get("HOME") ?? ""), false);
});

test("Guarantee (git): a render ends at its limits of time, output and memory", async (t) => {
  await assert.rejects(run(t, "exec sleep 600", { withinMs: 20 }), /it took more than 0.02 s/);
  await assert.rejects(run(t, "exec yes", { outputBytes: 10_000 }), /it printed more than 0.01 MB/);
  if (process.platform === "linux")
    await assert.rejects(run(t, "exec sleep 600", { memoryBytes: 1_000 }), /MB of memory/);
});

test("Guarantee (git): the limits of time and memory also end a program's children, such as kustomize's Helm", async (t) => {
  // The run ends only when the child no longer holds the output open.
  await assert.rejects(run(t, "sleep 600 & wait", { withinMs: 50 }), /it took more than 0.05 s/);
  const child = `"${process.execPath}" -e "setTimeout(() => {}, 600_000)" & wait`;
  if (process.platform === "linux") await assert.rejects(run(t, child, { memoryBytes: 15_000_000 }), /15 MB of memory/);
});

test("Guarantee (git): a failed render quotes no secret of the repository", async (t) => {
  const files = {
    "chart/README.md": "The database has tables.",
    "tree/templates/secret.yaml": "kind: Secret\nmetadata:\n  name: database\ndata:\n  a: b3BlbnNlc2FtZQ==\n",
    "db.env": "ANY=plainwords\n",
    "values/0.yaml": "password: hunter2hunter2\n",
  };
  const script = `echo 'Error: database has {"a":"b3BlbnNlc2FtZQ=="}, plainwords and hunter2hunter2' >&2; exit 1`;
  await assert.rejects(run(t, script, {}, files), /helm failed: database has \{"a":"\*\*\*=="\}, \*\*\* and \*\*\*\.$/);
});

test("the first render of a process removes the folders of dead processes", (t) => {
  const parent = mkdtempSync(join(tmpdir(), "leftovers-"));
  t.after(() => rmSync(parent, { recursive: true }));
  const folders = [spawnSync("true").pid, process.pid].map((pid) => join(parent, `countersign-render-${pid}-abc`));
  for (const folder of folders) mkdirSync(folder);
  const { directory } = treeOf(t, { helm: "#!/bin/sh\n" });
  chmodSync(join(directory, "helm"), 0o700);
  const module = import.meta.resolve("../../../src/integrations/rendering/program.ts");
  const script = `await (await import("${module}")).programRunner("${directory}")("helm", [], new Map())`;
  spawnSync(process.execPath, ["--input-type=module", "-e", script], { env: { ...process.env, TMPDIR: parent } });
  assert.deepEqual(folders.map(existsSync), [false, true]);
});
