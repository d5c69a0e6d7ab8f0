// Tests data quality on a real API server with Job controllers, as a read-only user with the printed RBAC.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { listAt, textAt } from "../../src/core/json/json.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { resultOf } from "../features/quality/results.ts";
import { withVoteRetries } from "../features/quality/retry-votes.ts";
import { adminApi, withLocalLogs } from "../features/runbooks/api.ts";
import {
  approve,
  idOf,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { linkedPeople, linkOf, printedRights, viewBinding, withMapping } from "../support/linked.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "validated";

/** kwok leaves its pods alone: the test ends them. */
function cronJob(name: string, labels: object) {
  const metadata = { annotations: { "countersign.test/fate": "local" } };
  const template = {
    metadata,
    spec: { restartPolicy: "Never", containers: [{ name, image: "registry.test/check:v1" }] },
  };
  const spec = { schedule: "0 3 29 2 *", jobTemplate: { spec: { backoffLimit: 0, template } } };
  return { apiVersion: "batch/v1", kind: "CronJob", metadata: { name, namespace, labels }, spec };
}

test("a dataset fails, is quarantined, passes and is released; its results outlive its Jobs", async (t) => {
  const cluster = await startTestCluster();
  const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
  // Names and a group of its own: other tests share the cluster.
  const apply = (items: readonly unknown[]) => {
    const text = JSON.stringify({ apiVersion: "v1", kind: "List", items })
      .replaceAll(/"name":"countersign((?::acts)?(?::cluster)?)"/g, `"name":"${namespace}$1"`)
      .replaceAll("oidc:readers", "oidc:analysts");
    return output(cluster.kubectlWithInput("admin", text, "apply", "-f", "-"));
  };
  await createNamespace(cluster, namespace);
  await apply([
    cronJob("orders", { "countersign.dev/quality": "dbt" }),
    cronJob("report", { "consumes.countersign.dev/orders": namespace }),
    viewBinding("oidc:readers", namespace),
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "bot", namespace } },
  ]);
  const token = (await there("create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  const logs = new Map<string, string>();
  const endpoint = await withLocalLogs(t, cluster, logs);
  writeFileSync(kubeconfig, kubeconfigText(endpoint, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = (text: string) => withMapping(oneApproval(text)).replace("[readers, operators]", "[analysts]");
  const place = withVoteRetries(await startBotEnv(t, { directory, kubeconfig, context: "bot", config }));
  t.after(() => cluster.stop());
  const rights = await printedRights([
    "--config",
    place.configFile,
    "--namespaces",
    namespace,
    "--bot",
    `${namespace}/bot`,
  ]);
  await apply(
    rights.filter((one) =>
      /^countersign(:acts|:approved:(validate|(un)?quarantine))?$/.test(textAt(one, "metadata", "name")),
    ),
  );
  const links = new Map([ana, ben].map((user) => [user, linkOf(`${user}@acme.example`, ["analysts"])]));
  await place.startBot({ wrapDirectory: linkedPeople(links) });

  const api = adminApi(cluster);
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  const orders = `${namespace}/cronjob/orders`;
  async function validated(log: string, exitCode: number, end: RegExp): Promise<string> {
    const card = await requestChange(place, ana, `validate ${orders}`);
    await approve(place, ben, card);
    const query = `labelSelector=job-name=orders-${idOf(card)}&fieldSelector=spec.nodeName!=`;
    const pod = await until(
      { what: "the Job's pod", withinMs: 60_000 },
      async () => listAt(await api.call("GET", `${pods}?${query}`), "items")[0],
    );
    const name = textAt(pod, "metadata", "name");
    logs.set(name, log);
    assert.match(await sendCommand(place, ana, `quality ${orders}`), /is closed/);
    const containerStatuses = [{ name: "orders", state: { terminated: { exitCode } } }];
    await api.call("PATCH", `${pods}/${name}/status`, {
      status: { phase: exitCode === 0 ? "Succeeded" : "Failed", containerStatuses },
    });
    return waitForCardText(place, card, end);
  }
  const isSuspended = () => there("get", "cronjob", "report", "-o", "jsonpath={.spec.suspend}");

  assert.match(
    await validated(resultOf("dbt-passed").slice(0, 2_000), 0, /failed/),
    /not passed\. A result in the log is cut off/,
  );
  assert.match(await validated(resultOf("dbt-failed"), 1, /failed/), /not passed\. Score 33%/);
  assert.match(await requestAndComplete(place, ana, `quarantine ${orders}`), /hold 1 CronJob/);
  assert.equal(await isSuspended(), "true");
  assert.match(await validated(resultOf("dbt-passed"), 0, /is done/), /has passed\. Score 100%/);
  assert.match(await sendCommand(place, ana, `quality ${orders}`), /is closed[\s\S]*It holds validated\/report/);
  await requestAndComplete(place, ana, `unquarantine ${orders}`);
  assert.equal(await isSuspended(), "false");
  await there("delete", "jobs", "--all");
  assert.match(await sendCommand(place, ana, `quality ${orders}`), /is open[\s\S]*100% ↑67[\s\S]*33%[\s\S]*no result/);
});
