// Tests `npm run apps` on three small apps, and that its comparison finds differences.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { readApps } from "./app.ts";
import { comparer } from "./compare.ts";

const samples = join(import.meta.dirname, "samples");

test("after init, apps go out, take their next version and come back", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [join(import.meta.dirname, "run.ts"), samples]);
  assert.match(stdout, /^plain +verified +verified +verified$/m);
  assert.match(stdout, /^privileged +denied +- +-$/m);
  assert.match(stdout, /^with-role +verified after a command +verified +verified$/m);
  assert.match(
    stdout,
    /^with-role: countersign init --add kind roles\.rbac\.authorization\.k8s\.io --namespaces queue$/m,
  );
  assert.match(stdout, /Of 3 apps: 1 by default, 1 after the printed command, 1 denied on purpose, 0 failed\./);
  assert.match(stdout, /Of the 2 installed: 2 took the next version, and 2 came back\./);
});

test("the comparison finds another value, a field that stayed, and objects that are missing or still there", async (t) => {
  const cluster = await startTestCluster();
  t.after(() => cluster.stop());
  const [app] = readApps(samples);
  const { namespace, first, second } = app;
  const compare = comparer(cluster, app);
  const apply = (text: string) =>
    output(cluster.kubectlWithInput("admin", text, "apply", "--server-side", "-n", namespace, "-f", "-"));
  await createNamespace(cluster, namespace);

  await apply(first.text);
  assert.deepEqual(await compare(first.objects, second.objects), []);
  assert.ok((await compare(second.objects)).includes("ConfigMap notes is missing"));

  await apply(second.text);
  const differences = (await compare(first.objects, second.objects)).join("\n");
  assert.match(differences, /Deployment notes has "registry.test\/notes:v2" at \S+image/);
  assert.match(differences, /Deployment notes has "notes" at \S+envFrom\S+, and the file has undefined/);
  assert.match(differences, /ConfigMap notes is still there/);
});
