// Tests the Spark verbs on a real API server with the real CRDs, as a read-only user with the printed RBAC.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { sparkSamples } from "../../demo/spark/seed.ts";
import { filesOfModule } from "../cluster/operator-crds.ts";
import { startSparkOperator } from "../cluster/spark-operator.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { oneApproval, sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { rerunIsNotConfirmed, sparkStory, withPrices } from "../support/spark-story.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "spark-jobs";
let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(() => cluster.stop());

const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
const send = (text: string, ...args: readonly string[]) =>
  output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));
/** Under names of its own: other tests share the cluster. */
const apply = (items: readonly unknown[]) =>
  send(
    JSON.stringify({ apiVersion: "v1", kind: "List", items }).replaceAll(
      /(?<!"kind":"Group",)"name":"countersign/g,
      '"name":"spark-test',
    ),
    "apply",
  );

test("the Spark Operator's real schemas take each write, and the API server sees the person", async (t) => {
  const kinds = ["sparkapplications", "scheduledsparkapplications"];
  const crds = await filesOfModule(
    "spark",
    "github.com/kubeflow/spark-operator/v2",
    kinds.map((kind) => `config/crd/bases/sparkoperator.k8s.io_${kind}.yaml`),
  );
  await send(crds, "apply", "--server-side");
  // The diagnoses of later tests would list these kinds.
  t.after(() => admin("delete", "crd", ...kinds.map((kind) => `${kind}.sparkoperator.k8s.io`)));
  await send(crds, "wait", "--for=condition=Established");
  await createNamespace(cluster, namespace);
  await apply(sparkSamples(namespace));
  const operator = await startSparkOperator(cluster.kubeconfig("admin"), namespace);
  t.after(operator.stop);
  await admin("create", "role", "spark", "--verb=get,list,watch", `--resource=${kinds.join()}`);
  await admin("create", "rolebinding", "spark", "--role=spark", "--group=oidc:analysts");
  await admin("create", "rolebinding", "view", "--clusterrole=view", "--group=oidc:analysts");
  await admin("create", "serviceaccount", "bot");
  const token = (await admin("create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = (text: string) =>
    withPrices(withMapping(oneApproval(text))).replace("[readers, operators]", "[analysts]");
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const flags = [
    "--namespaces",
    namespace,
    "--bot",
    `${namespace}/bot`,
    "--kinds",
    "sparkapplications.sparkoperator.k8s.io",
  ];
  await apply(await printedRights(["--config", place.configFile, ...flags]));
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["analysts"])],
    [ben, linkOf("ben@acme.example", ["analysts"])],
  ]);
  const clock = new JumpClock();
  await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, clock });

  await sparkStory(place, namespace);
  assert.match(await sendCommand(place, ana, "spark list default"), /No Spark applications could be read/);
  await operator.stop();
  assert.deepEqual(operator.errors, []);
  await rerunIsNotConfirmed(place, clock, "orders-rollup");

  const writers = (await cluster.auditEvents())
    .filter(
      ({ user, verb, requestURI }) =>
        user.username.endsWith(`:${namespace}:bot`) &&
        ["create", "patch", "delete"].includes(verb) &&
        requestURI.includes("sparkoperator"),
    )
    .map((one) => one.impersonatedUser?.username);
  assert.deepEqual([...new Set(writers)], ["oidc:ana@acme.example"]);
});
