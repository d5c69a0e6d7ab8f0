// Tests `autoscale` against the real HPA controller, and `expand` against the API server's admission of a resize.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { createBoundClaim, growWhenAsked } from "../cluster/claims.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { ana, startBotEnv } from "../support/test-env.ts";

const namespace = "scaling";
const cluster = await startTestCluster();
const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
await createNamespace(cluster, namespace);
await there("create", "serviceaccount", "bot");
await there(
  "create",
  "clusterrolebinding",
  namespace,
  "--clusterrole=cluster-admin",
  `--serviceaccount=${namespace}:bot`,
);
const token = (await there("create", "token", "bot")).trim();
const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
const kubeconfig = join(directory, "bot.kubeconfig");
writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
const config = (text: string) =>
  oneApproval(text).replace(
    "  rules:\n",
    "  rules:\n    - { name: scaling, when: { verbs: [autoscale, expand] }, allow: true }\n",
  );
const env = await startBotEnv({ after }, { directory, kubeconfig, context: "bot", config });
after(() => cluster.stop());
await env.startBot();

const anyEnd = /done and verified|failed|not confirmed/i;

test("autoscale is done only after the controller has scaled the workload, and at once where it is off", async () => {
  const replicas = () => there("get", "deployment", "web", "-o", "jsonpath={.spec.replicas}");
  const run = (flags: string) => requestAndComplete(env, ana, `autoscale ${namespace}/hpa/web ${flags}`, anyEnd);
  await there("create", "deployment", "web", "--image=registry.test/app:v1", "--replicas=2");
  await there("autoscale", "deployment", "web", "--min=2", "--max=6");
  assert.match(await run("--min 4"), /done and verified[\s\S]*from 4 to 6, and asks for 4 now/);
  assert.equal(await replicas(), "4");
  assert.match(await run("--min default --max 3"), /done and verified[\s\S]*from 1 to 3, and asks for 3 now/);
  assert.equal(await replicas(), "3");
  assert.equal(await there("get", "hpa", "web", "-o", "jsonpath={.status.observedGeneration}"), "");
  await there("scale", "deployment", "web", "--replicas=0");
  assert.match(await run("--min 2"), /done and verified/);
  assert.equal(await replicas(), "0");
});

test("expand tells of a size that the driver refuses, and the server then takes a smaller one", async () => {
  const claim = { namespace, name: "data", size: "10Gi" };
  await createBoundClaim(cluster, claim);
  const refused = requestAndComplete(env, ana, `expand ${namespace}/pvc/data 0.25Ti`, anyEnd);
  await until({ what: "the request", withinMs: 30_000 }, async () =>
    (await there("get", "pvc", "data", "-o", "jsonpath={.spec.resources.requests.storage}")) === "256Gi"
      ? true
      : undefined,
  );
  const status = {
    allocatedResources: { storage: "256Gi" },
    allocatedResourceStatuses: { storage: "ControllerResizeInfeasible" },
    conditions: [{ type: "ControllerResizeError", status: "True", message: "too large" }],
  };
  await there("patch", "pvc", "data", "--subresource=status", "-p", JSON.stringify({ status }));
  assert.match(await refused, /can't grow to 256Gi: too large/);
  const [card] = await Promise.all([
    requestAndComplete(env, ana, `expand ${namespace}/pvc/data 20Gi`, anyEnd),
    growWhenAsked(cluster, { ...claim, size: "20Gi" }),
  ]);
  assert.match(card, /data has 20Gi now/);
  await createBoundClaim(cluster, { ...claim, name: "fixed" }, false);
  assert.match(await sendCommand(env, ana, `expand ${namespace}/pvc/fixed 20Gi`), /does not allow expansion/);
});
