// Tests on a real API server that two bots, both installed by Helm, share a cluster and none of their rights.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runCli } from "../cli/capture.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { requestAndComplete, sendCommand } from "../support/chat.ts";
import { asPeople, installationConfig } from "../support/installations.ts";
import { ana, ben, finn, startBotEnv } from "../support/test-env.ts";
import { installer } from "./installed.ts";

const first = { installation: undefined, namespace: "platform-tools", own: "shop", prefix: "countersign" };
const second = { installation: "team-b", namespace: "team-b", own: "data", prefix: "countersign.team-b" };

test("Guarantee (kubernetes): Of two bots in a cluster, one's approval gives no right of the other's, and each reaper ends only its own grants", async (t) => {
  const cluster = await startTestCluster({ name: "two", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  t.after(() => cluster.stop());
  const { admin, install, kubeconfigOf, reap, grant, exists } = await installer(t, cluster);
  const enforcing = [];
  for (const { installation, namespace, own } of [first, second]) {
    await createNamespace(cluster, own);
    await admin("-n", own, "create", "deployment", "web", "--image=registry.test/app:v1");
    await admin("-n", own, "create", "rolebinding", "guest", "--clusterrole=view", "--user=guest");
    const config = installationConfig(installation);
    const { configFile } = await install({ namespace, config, flags: ["--namespaces", own, "--users", "guest"] });
    const otherReaper = own === first.own ? "team-b:countersign-reaper-team-b" : "platform-tools:countersign-reaper";
    const exempt = `--exempt=system:serviceaccount:${otherReaper}`;
    enforcing.push((await runCli(["rbac", "--config", configFile, "--enforce", own, exempt])).out);
  }
  await grant("shop", "of-first", { label: "countersign.dev/grant", seconds: 1 });
  await grant("shop", "of-second", { label: "countersign.dev/grant.team-b", seconds: 1 });
  await grant("data", "of-first", { label: "countersign.dev/grant", seconds: 1 });
  await admin("-n", "shop", "create", "rolebinding", "writer", "--clusterrole=edit", "--user=writer");
  await output(cluster.kubectlWithInput("admin", enforcing.join("---\n"), "apply", "-f", "-"));
  const may = async (...what: readonly string[]) =>
    (await cluster.kubectl("admin", "auth", "can-i", ...what)).stdout.trim() === "yes";

  await t.test("an approved group writes only where its bot may, and only its bot can act in it", async () => {
    for (const one of [first, second])
      for (const other of [first, second]) {
        const group = `${one.prefix}:approved:restart`;
        assert.equal(
          await may("patch", "deployments", "-n", other.own, "--as=guest", `--as-group=${group}`),
          one === other,
        );
        const bot = await kubeconfigOf(other.namespace, "countersign");
        const asked = [
          "--kubeconfig",
          bot,
          "--as=guest",
          `--as-group=${group}`,
          "-n",
          other.own,
          "get",
          "deployment/web",
        ];
        assert.equal(
          (await cluster.kubectl("admin", ...asked)).code === 0,
          one === other,
          `${other.prefix} in ${group}`,
        );
      }
  });

  await t.test("one bot's admission rules do not take the other's approval", async () => {
    const label = ({ prefix }: typeof first | typeof second) => {
      const as = [
        "--as=writer",
        `--as-group=${prefix}:approved:restart`,
        "--as-user-extra=countersign.dev/request=r-0000000",
      ];
      return cluster.kubectl("admin", ...as, "-n", "shop", "label", "--overwrite", "deployment/web", `by=${prefix}`);
    };
    await until({ what: "the admission policy", withinMs: 20_000 }, async () =>
      /must be approved in Slack/.test((await label(second)).stderr) ? true : undefined,
    );
    await output(label(first));
  });

  await t.test("the second bot makes an approved change in its own namespace, and none in the first's", async (t) => {
    const directory = temporaryDirectory(t);
    const kubeconfig = await kubeconfigOf(second.namespace, "countersign");
    const config = `installation: team-b
dataDirectory: ${directory}/data
clusters: [{ name: production, environment: production, kubeconfig: ${kubeconfig}${asPeople} }]
channels: { approvals: "#platform-approvals", audit: "#countersign-audit" }
groups: [{ name: leads, members: [${ben}, ${finn}] }]
policy:
  rules:
    - { name: look, when: { actions: [read, own] }, allow: true }
    - { name: change, when: { verbs: restart }, approvals: { count: 1, from: leads } }
audit: { checkpoints: ${directory}/checkpoints }
`;
    const place = await startBotEnv(t, { directory, kubeconfig, context: "it", config: () => config });
    await place.startBot();
    await until({ what: "the caches", withinMs: 20_000 }, async () =>
      (await sendCommand(place, ana, "status data")).includes("web") ? true : undefined,
    );
    await requestAndComplete(place, ana, "restart data/deployment/web");
    const refused = await sendCommand(place, ana, "restart shop/deployment/web because it hangs");
    assert.match(refused, /may not patch .* even with the approved group countersign\.team-b:approved:restart/);
    await place.stopBot();
  });

  await t.test("each reaper leaves the other's grants", async () => {
    await reap(second.namespace, "countersign-reaper-team-b");
    assert.equal(await exists("-n", "shop", "rolebinding/of-second"), false);
    assert.equal(await exists("-n", "shop", "rolebinding/of-first"), true);
    await createNamespace(cluster, "open");
    await grant("open", "of-second", { label: "countersign.dev/grant.team-b", seconds: 0 });
    await reap(first.namespace, "countersign-reaper");
    assert.equal(await exists("-n", "shop", "rolebinding/of-first"), false);
    assert.equal(await exists("-n", "data", "rolebinding/of-first"), false);
    assert.equal(await exists("-n", "open", "rolebinding/of-second"), true);
  });
});
