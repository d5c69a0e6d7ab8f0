// Runs the chart installation from docs/operate/helm-chart.md, with its exact files and commands, on a real API server.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { parse, parseDocument } from "yaml";
import { programsFor } from "../cluster/build.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";

const run = promisify(execFile);

/** The page's blocks of one language, in their order. */
function blocksOf(language: string): readonly string[] {
  const page = readFileSync("docs/operate/helm-chart.md", "utf8");
  return [...page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, "gms"))].map(([, text = ""]) => text);
}

/** The example, with what the page says of a pod: the cluster that the bot runs in, and the keys that the chart would add. */
function configuration(pod: string): string {
  const config = parseDocument(readFileSync("countersign.example.yaml", "utf8"));
  const clusters = (config.toJS() as { clusters: { name: string }[] }).clusters;
  const here = clusters.findIndex(({ name }) => name === "production");
  for (const key of ["kubeconfig", "context"]) config.deleteIn(["clusters", here, key]);
  config.setIn(["clusters", here, "inCluster"], true);
  for (const [key, value] of Object.entries(parse(pod) as object)) config.set(key, value);
  return config.toString();
}

test("the documented steps install the chart, as they stand", async (t) => {
  // One of its own: the steps make the namespace that the shared one has already.
  const cluster = await startTestCluster({ name: "documented", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  t.after(() => cluster.stop());
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  await admin("delete", "namespace", "countersign", "--ignore-not-found", "--timeout=60s");
  const directory = mkdtempSync(join(tmpdir(), "countersign-documented-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const [values = "", pod = ""] = blocksOf("yaml");
  const [steps = ""] = blocksOf("sh");
  writeFileSync(join(directory, "countersign.yaml"), configuration(pod));
  writeFileSync(join(directory, "values.yaml"), values);
  writeFileSync(join(directory, "countersign.env"), "SLACK_BOT_TOKEN=xoxb-1\nSLACK_APP_TOKEN=xapp-1\n");
  symlinkSync(resolve("deploy"), join(directory, "deploy"));

  const bin = join(directory, "bin");
  mkdirSync(bin);
  const say = (line: string): void => void process.stderr.write(`test bed: ${line}\n`);
  for (const [name, program] of await programsFor({ environment: process.env, say }, ["kubectl", "helm"]))
    symlinkSync(program, join(bin, name));
  const program = (name: string, text: string) =>
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  program("countersign", `exec ${process.execPath} ${resolve("src/cli.ts")} "$@"`);
  // The image has its own tests: test/deploy/image.real.ts.
  program("docker", "exit 0");

  const env = {
    PATH: [bin, process.env.PATH].join(delimiter),
    HOME: directory,
    KUBECONFIG: cluster.kubeconfig("admin"),
  };
  await run("/bin/sh", ["-e", "-c", steps], { cwd: directory, env });
  await admin("-n", "countersign", "rollout", "status", "deployment/countersign-reaper", "--timeout=120s");
  const get = (object: string, path: string) => admin("-n", "countersign", "get", object, "-o", `jsonpath={${path}}`);
  const keys = await get("deployment/countersign", "..secretKeyRef.key");
  assert.deepEqual(keys.split(" ").toSorted(), Object.keys(JSON.parse(await get("secret/countersign", ".data"))));
  const may = ["auth", "can-i", "watch", "pods", "-A", "--as", "system:serviceaccount:countersign:countersign"];
  assert.equal((await admin(...may)).trim(), "yes");
});
