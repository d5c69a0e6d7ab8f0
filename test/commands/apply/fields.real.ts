// Runs the cases for the fields of an apply on a real cluster, with those that need the real kubectl or controllers.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { createNamespace, output } from "../../cluster/test-cluster.ts";
import { kubectlIn } from "../../scenarios/everyday/objects.ts";
import { openBot, remarksOf } from "./bot.ts";
import { testFields } from "./fields-cases.ts";
import { containerNames, deployment, envOf, openClient, succeeded, variables } from "./fields-stage.ts";

const namespace = `apply-fields-${process.pid}`;
const cluster = await startTestCluster();
await createNamespace(cluster, namespace);
const kubectl = kubectlIn(cluster, namespace);
const bot = await openBot(cluster.kubeconfig("admin"));
const client = openClient(bot);
after(async () => {
  await bot.close();
  await kubectl.run(`delete --wait=false namespace ${namespace}`);
  await cluster.stop();
});

testFields({ bot, namespace, ...client });

const kubectlApply = (file: JsonObject) =>
  output(cluster.kubectlWithInput("admin", JSON.stringify(file), "apply", "-f", "-"));

const rollbacks: Readonly<Record<string, (name: string) => Promise<unknown>>> = {
  bot: async (name) => succeeded(await bot.run(`rollback deploy/${name} -n ${namespace}`)),
  kubectl: (name) => kubectl.run(`rollout undo deployment/${name}`),
};

for (const [by, rollBack] of Object.entries(rollbacks))
  test(`the next apply removes the sidecar that a rollback by ${by} brought back`, async () => {
    const name = `rolled-back-by-${by}`;
    const release = (image: string, sidecar: string) =>
      deployment(namespace, name, { app: { image }, sidecars: [sidecar], spec: { replicas: 0 } });
    const second = release("app:2", "new-proxy");
    for (const file of [release("app:1", "old-proxy"), second]) {
      succeeded(await bot.run("apply", file));
      await kubectl.rolledOut(`deployment/${name}`);
    }
    await rollBack(name);
    await kubectl.rolledOut(`deployment/${name}`);

    assert.match(await bot.diff(second), /^- +.*name: old-proxy/m);
    const plan = succeeded(await bot.run("apply", second));
    assert.match(remarksOf(plan), /Removes containers\[old-proxy\] from/);
    assert.ok(plan.risks.every(({ kind }) => kind !== "takes-fields"));
    assert.deepEqual(containerNames(await client.read(second)), ["app", "new-proxy"]);
  });

test("a manifest with a variable twice is applied over kubectl's apply of it, and kubectl can go on", async () => {
  const env = [...variables({ MODE: "a" }), ...variables({ MODE: "b" })];
  const file = deployment(namespace, "twice-by-kubectl", { app: { env } });
  await kubectlApply(file);

  succeeded(await bot.run("apply", file));
  assert.deepEqual(envOf(await client.read(file)), variables({ MODE: "b" }));

  await kubectlApply(deployment(namespace, "twice-by-kubectl", { app: { env: variables({ NEXT: "1" }) } }));
  assert.deepEqual(envOf(await client.read(file)), variables({ NEXT: "1" }));
});
