// Runs the Argo Rollouts contract against the real controller, as a read-only user with the printed RBAC.

import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { programsFor } from "../cluster/build.ts";
import { type Started, startProcess } from "../cluster/component-process.ts";
import { filesOfModule } from "../cluster/operator-crds.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { enforceByWebhook, withWebhook } from "../support/admission.ts";
import { oneApproval } from "../support/chat.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";
import { expiringClock, livingPods, namespace, type RolloutHarness, rolloutContract, viewers } from "./rollouts.ts";
import { workloadRefContract } from "./workload-ref.ts";

let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

const send = (text: string, ...args: readonly string[]) =>
  output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));
const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));

async function startController(directory: string): Promise<Started> {
  const kinds = ["rollout", "experiment", "analysis-run", "analysis-template", "cluster-analysis-template"];
  const crds = await filesOfModule(
    "argo-rollouts",
    "github.com/argoproj/argo-rollouts",
    kinds.map((kind) => `manifests/crds/${kind}-crd.yaml`),
  );
  await send(crds, "apply", "--server-side");
  await send(crds, "wait", "--for=condition=Established");
  const say = (line: string) => process.stderr.write(`test bed: ${line}\n`);
  const programs = await programsFor({ environment: process.env, say }, ["argo-rollouts"]);
  return startProcess({
    name: "argo-rollouts",
    program: programs.get("argo-rollouts") ?? "",
    args: [
      ...[
        "--kubeconfig",
        cluster.kubeconfig("admin"),
        "--namespaced",
        "--namespace",
        namespace,
        "--leader-elect=false",
      ],
      // It would listen on every address of the machine. With these it logs an error and opens no port.
      ...["--metricsPort=-1", "--healthzPort=-1"],
    ],
    logFile: join(directory, "argo-rollouts.log"),
    environment: { POD_NAMESPACE: namespace },
    directory,
  });
}

test("the real controller of Argo Rollouts does what the verbs ask, and the API server sees the person", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  await createNamespace(cluster, namespace);
  const controller = await startController(directory);
  t.after(() => controller.stop());
  await there("create", "serviceaccount", "bot");
  const token = (await there("create", "token", "bot")).trim();
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  // Names and a group of its own: other tests share the cluster.
  const config = (text: string) =>
    withWebhook(withMapping(oneApproval(text))).replace("[readers, operators]", "[releasers]");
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
  const { port } = await place.startBot({ knownOf: linkedPeople(links), pace: noRateLimit, clock });
  await enforceByWebhook(t, cluster, { namespace, port });
  const bed: RolloutHarness = {
    place,
    expire,
    put: (object) => send(JSON.stringify(object), "create"),
    edit: (kind, name, patch) => there("patch", kind, name, "--type=merge", "-p", JSON.stringify(patch)),
    get: async (kind, name) => JSON.parse(await there("get", kind, name, "-o", "json")),
    pods: async (name) => livingPods(JSON.parse(await there("get", "pods", "-o", "json")).items, name),
    stopController: () => controller.stop(),
  };
  await workloadRefContract(t, bed);
  await rolloutContract(t, bed);
  const writers = (await cluster.auditEvents())
    .filter(({ user, verb }) => user.username === `system:serviceaccount:${namespace}:bot` && verb === "patch")
    .map(({ impersonatedUser }) => impersonatedUser?.username);
  assert.deepEqual([...new Set(writers)], ["oidc:ana@acme.example"]);
});
