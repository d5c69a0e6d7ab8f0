// Tests the Spark verbs on a real API server with the real Spark Operator, as a read-only user with the printed RBAC.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { sparkApplication, sparkSamples } from "../../demo/spark/seed.ts";
import { startSparkOperator } from "../cluster/spark-operator.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { oneApproval, sendCommand } from "../support/chat.ts";
import { waitForMatch } from "../support/gitops-story.ts";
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

test("the real Spark Operator acts on each write, and the API server sees the person", async (t) => {
  const kinds = ["sparkapplications", "scheduledsparkapplications"];
  await createNamespace(cluster, namespace);
  const operator = await startSparkOperator(t, cluster, namespace);
  await apply(sparkSamples(namespace));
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
  const { spark } = operator;
  const shows = (text: string, words: RegExp) => waitForMatch(text, () => sendCommand(place, ana, text), words);

  await t.test("the sizes on the card reach spark-submit", () => {
    const args = spark.submissions.get("orders-rollup") ?? "";
    assert.match(args, /^spark\.executor\.memory=5g$/m);
    assert.match(args, /^spark\.executor\.memoryOverhead=2g$/m);
  });

  await t.test("a refused schedule is diagnosed, and is planned again once it is corrected", async () => {
    const setZone = (timeZone: string) =>
      admin("patch", "scheduledsparkapp/daily-revenue", "--type=merge", "-p", JSON.stringify({ spec: { timeZone } }));
    await setZone("Nowhere");
    await shows("diagnose daily-revenue", /refuses the schedule.*Invalid timezone/s);
    await setZone("UTC");
    await shows("diagnose daily-revenue", /looks well/);
  });

  await t.test("executors that fail together share one event, and the answers count all of them", async () => {
    await apply([sparkApplication("sessions", "for ever", namespace)]);
    await shows("spark executors sessions", /3 running/);
    await shows("spark status sessions", /RUNNING/);
    const pods = (await admin("get", "pods", "-o", "name")).match(/sessions-\w+-exec-\d/g) ?? [];
    // So that it sees them in one pass.
    await operator.stop();
    for (const pod of pods) await spark.failExecutor(pod, { exitCode: 137, reason: "OOMKilled" });
    await operator.startAgain();
    await shows("spark executors sessions", /3 failed/);
    for (const pod of [...pods, "sessions-driver"]) await spark.remove(pod);
    await shows("spark status sessions", /FAILED/);
    await shows("spark executors sessions", /OOMKilled/);
    assert.match(await sendCommand(place, ana, "spark executors sessions"), /FAILED\s+unknown/);
    assert.match(
      await sendCommand(place, ana, "diagnose sessions"),
      /killed by the kernel.*\d more failed for an unknown/,
    );
  });

  await operator.stop();
  assert.deepEqual(spark.errors, []);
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
