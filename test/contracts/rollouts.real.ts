// Runs the Argo Rollouts contract against the real controller, as a read-only user with the printed RBAC.

import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { releaseOf } from "../../demo/cluster/seed/rollouts.ts";
import { selectorOf } from "../../demo/cluster/seed/workload.ts";
import { installMigratedRollout, startArgoRollouts } from "../cluster/company/rollouts.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { enforceByWebhook, withWebhook } from "../support/admission.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";
import { workloadVerbsContract } from "./rollout-workload-verbs.ts";
import {
  contractConfig,
  expiringClock,
  livingPods,
  namespace,
  type RolloutHarness,
  rolloutContract,
  viewers,
} from "./rollouts.ts";
import { workloadRefContract } from "./workload-ref.ts";

let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

const send = (text: string, ...args: readonly string[]) =>
  output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));
const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));

test("the real controller of Argo Rollouts does what the verbs ask, and the API server sees the person", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  await createNamespace(cluster, namespace);
  const controller = await startArgoRollouts(t, cluster, namespace);
  await there("create", "serviceaccount", "bot");
  const token = (await there("create", "token", "bot")).trim();
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  // Names and a group of its own: other tests share the cluster.
  const config = (text: string) =>
    withWebhook(withMapping(contractConfig(text))).replace("[readers, operators]", "[releasers]");
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const rights = await printedRights([
    "--config",
    place.configFile,
    "--namespaces",
    namespace,
    "--bot",
    `${namespace}/bot`,
  ]);
  const needed =
    /"name":"countersign(:acts|:approved:(promote|abort|retry|undo|pause|resume|restart|rollback|set-image|scale))?"/;
  const items = [...rights.filter((one) => needed.test(JSON.stringify(one.metadata))), ...viewers("oidc:releasers")];
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await send(list.replaceAll(/"name":"countersign(:acts)?"/g, `"name":"${namespace}$1"`), "apply");
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["releasers"])],
    [ben, linkOf("ben@acme.example", ["releasers"])],
  ]);
  const { clock, expire } = expiringClock();
  const { port } = await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, clock });
  await enforceByWebhook(t, cluster, { namespace, port });
  const bed: RolloutHarness = {
    place,
    expire,
    migrate: (name, deployment) => installMigratedRollout(cluster, name, { namespace, deployment }),
    put: (object) => send(JSON.stringify(object), "create"),
    edit: (kind, name, patch) => there("patch", kind, name, "--type=merge", "-p", JSON.stringify(patch)),
    get: async (kind, name) => JSON.parse(await there("get", kind, name, "-o", "json")),
    pods: async (name) => livingPods(JSON.parse(await there("get", "pods", "-o", "json")).items, name),
    stopController: () => controller.stop(),
  };
  await workloadRefContract(t, bed);
  await workloadVerbsContract(t, bed);
  await rolloutContract(t, bed);
  await t.test(
    "Guarantee (delivery): In an enforced namespace, a person can't start pods through an Experiment or an AnalysisRun",
    async () => {
      const template = releaseOf("trial", "v9");
      const pod = {
        spec: { restartPolicy: "Never", containers: [{ name: "trial", image: "registry.example/trial:v9" }] },
      };
      const metrics = [{ name: "job", provider: { job: { spec: { template: pod } } } }];
      const specs = {
        Experiment: { templates: [{ name: "t", selector: { matchLabels: selectorOf("trial") }, template }] },
        AnalysisRun: { metrics },
        AnalysisTemplate: { metrics },
      };
      for (const [kind, spec] of Object.entries(specs)) {
        const object = { apiVersion: "argoproj.io/v1alpha1", kind, metadata: { name: "trial", namespace }, spec };
        const created = send(JSON.stringify(object), "create", "--as=mallory", "--as-group=system:masters");
        await assert.rejects(created, /No approved plan/, kind);
      }
    },
  );
  const writers = (await cluster.auditEvents())
    .filter(({ user, verb }) => user.username === `system:serviceaccount:${namespace}:bot` && verb === "patch")
    .map(({ impersonatedUser }) => impersonatedUser?.username);
  assert.deepEqual([...new Set(writers)], ["oidc:ana@acme.example"]);
});
