// Tests `exec`, `logs` and `drain` on real containers. The bot has only the rights that `countersign rbac` prints.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { approve, idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { printedRights } from "../support/linked.ts";
import { waitForProgress, withFreeCommands } from "../support/pod-commands.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";
import { busybox } from "./images.ts";

const namespace = "commands";
const approvals = { count: 1, from: "payments-leads" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals },
  { name: "drains", when: { verbs: "drain" }, approvals },
  { name: "vault", when: { verbs: "logs", args: { container: "vault" } }, deny: "Not the log of vault" },
];

const container = (name: string, script: string, more = {}) => ({
  name,
  image: busybox,
  command: ["sh", "-c", script],
  ...more,
});
const serve = (port: number) => `echo healthy >/tmp/healthz; exec httpd -f -p ${port} -h /tmp`;
const probe = (port: number, path = "/healthz") => ({ httpGet: { port, path }, periodSeconds: 2 });
const app = (more = {}) => container("app", serve(8080), { ports: [{ containerPort: 8080 }], ...more });
const podSpec = (containers) => ({ containers, terminationGracePeriodSeconds: 1 });

function deployment(name: string, replicas: number, ...containers: object[]) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: podSpec(containers) };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec };
}

function job(name: string, backoffLimit: number) {
  const template = { spec: { ...podSpec([app()]), restartPolicy: "Never" } };
  return { apiVersion: "batch/v1", kind: "Job", metadata: { name }, spec: { backoffLimit, template } };
}

const workloads = [
  deployment("orders", 0, app(), container("proxy", `sleep 20; ${serve(5432)}`, { readinessProbe: probe(5432) })),
  deployment(
    "site",
    0,
    app(),
    container("agent", "sleep 9999", { startupProbe: probe(8080) }),
    container("front", serve(8000), { readinessProbe: probe(8000, "/from-the-app") }),
  ),
  deployment("portal", 0, app(), container("front", serve(8000), { startupProbe: probe(8000, "/from-the-app") })),
  deployment("cart", 1, app({ resources: { limits: { memory: "48Mi" } } })),
  deployment("root", 1, app({ securityContext: { runAsUser: 0, runAsGroup: 0 } })),
  deployment("user", 1, app({ securityContext: { runAsUser: 1000, runAsGroup: 1000 } })),
  job("last-try", 0),
  job("more-tries", 3),
];

test("commands, logs and a drain on a real node", async (t) => {
  const cluster = await startTestCluster();
  const kubectl = (words: string) => output(cluster.kubectl("admin", "-n", namespace, ...words.split(" ")));
  const apply = (items, ...flags: string[]) =>
    output(
      cluster.kubectlWithInput(
        "admin",
        JSON.stringify({ apiVersion: "v1", kind: "List", items }),
        "apply",
        ...flags,
        "-f",
        "-",
      ),
    );
  const eventually = (what: string, check) => until({ what, withinMs: 180_000 }, check);
  const untilPrints = (words: string, expected: RegExp) =>
    eventually(`${expected} from ${words}`, async () => expected.test(await kubectl(words)) || undefined);
  await createNamespace(cluster, namespace);
  await apply(workloads, "-n", namespace);
  await kubectl("create serviceaccount bot");
  const directory = mkdtempSync(join(tmpdir(), "countersign-node-"));
  const kubeconfig = join(directory, "kubeconfig");
  const token = (await kubectl("create token bot")).trim();
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = withFreeCommands(rules, [busybox]);
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  t.after(() => cluster.stop());
  await apply(await printedRights(["--config", place.configFile, "--bot", `${namespace}/bot`]));
  await kubectl("wait deployments --all --for=condition=Available --timeout=120s");
  await place.startBot({ pace: noRateLimit });

  async function run(words: string) {
    const card = await requestChange(place, ana, `exec ${namespace}/${words}`);
    await approve(place, ben, card);
    return card;
  }
  function told(card, words = "Output of"): Promise<string> {
    const isWanted = (text: string) => text.includes(idOf(card)) && text.includes(words);
    return eventually(words, async () => place.slack.directMessages(ana).map(messageText).find(isWanted));
  }
  const podOf = (card) => `-l countersign.dev/command=${idOf(card)}`;
  // These take their time while the other tests run.
  const stuck = await run("portal --job -- echo migrated");
  const late = await run("portal --job --timeout 30s -- echo late");

  await t.test("a Job's command waits until a database proxy listens", async () => {
    const card = await run("orders --job -- wget -qO- 127.0.0.1:5432/healthz");
    await waitForProgress(place, card, /the sidecar proxy has not passed its startup probe on port 5432/);
    assert.match(await told(card), /Exit code 0.*healthy/s);
  });

  await t.test("probes that need the application do not hold it", async () => {
    const card = await run("site --job -- echo migrated");
    assert.match(messageText(card), /It may start before these are ready: agent$/m);
    assert.match(await told(card), /Exit code 0.*migrated/s);
  });

  await t.test("the rest of a rotated log is not passed off as all of the output", async () => {
    const card = await run("cart --job -- sh -c 'echo FIRST; yes $(seq 300) | head -c 12000000; sleep 20; echo LAST'");
    assert.match(await told(card), /LAST.*10 MiB, the start is missing/s);
  });

  await t.test("the card says when an ephemeral container can't read its target's files", async () => {
    for (const [name, isReached] of [
      ["cart", false],
      ["root", false],
      ["user", true],
    ]) {
      const card = await run(`${name} --image busybox -- cat /proc/1/root/tmp/healthz`);
      assert.equal(messageText(card).includes("out of its reach"), !isReached, messageText(card));
      assert.match(await told(card), isReached ? /healthy/ : /Permission denied/);
    }
  });

  await t.test("a command that is killed names the limit that it shares", async () => {
    const card = await run("cart -- dd if=/dev/zero of=/dev/null bs=200M count=1");
    assert.match(await told(card), /Exit code 137.*killed.*48Mi with the application.*--job/s);
  });

  await t.test("--previous reads the container that crashed, also once the kubelet has removed a run", async () => {
    const crashing = (name: string) => container(name, "echo cannot open the journal; sleep 2; exit 1");
    await apply(
      [deployment("recorder", 1, app(), crashing("writer")), deployment("safe", 1, app(), crashing("vault"))],
      "-n",
      namespace,
    );
    const logs = (words: string) => sendCommand(place, ana, `logs ${namespace}/${words}`);
    const answer = await eventually("the run that has just ended", async () => {
      await untilPrints("logs deployment/recorder -c writer --previous", /^unable to retrieve container logs/);
      const text = await logs("recorder --previous");
      return /its latest run|unable to retrieve/.test(text) ? text : undefined;
    });
    assert.match(answer, /container writer.*cannot open the journal/s);
    assert.doesNotMatch(await sendCommand(place, ana, `diagnose ${namespace}/recorder`), /unable to retrieve/);
    assert.match(await logs("recorder"), /\/writer\] .*cannot open the journal/);
    await untilPrints("get pods -l app=safe -o jsonpath={..restartCount}", /[1-9]/);
    assert.match(await logs("safe --previous"), /The policy denies you these logs/);
  });

  await t.test("a sidecar that never starts is named, its Job ends early, and --no-wait gets past it", async () => {
    assert.match(await told(late), /time limit.*the sidecar front/s);
    assert.match(await told(stuck), /not started: the sidecar front .* startup probe on port 8000 after \d+ restarts/);
    await told(stuck, "is stopped");
    assert.equal(await kubectl(`get jobs,pods ${podOf(stuck)} -o name`), "");
    assert.match(await told(await run("portal --job --no-wait -- echo migrated")), /Exit code 0.*migrated/s);
  });

  await t.test("a drain names the work that it ends, and output that went with its pod is called lost", async () => {
    const card = await run("cart --job -- sh -c 'echo begun; sleep 999'");
    await waitForProgress(place, card, /running for/);
    const node = await kubectl("get pods -l app=cart -o jsonpath={.items[0].spec.nodeName}");
    const drain = messageText(await requestChange(place, ana, `drain ${node} --force --delete-emptydir-data`));
    assert.match(drain, new RegExp(`runs the command of ${idOf(card)}`));
    assert.match(drain, /Job commands\/last-try has no try left/);
    assert.doesNotMatch(drain, /Job commands\/more-tries|on other nodes\./);
    await place.stopBot();
    await kubectl(`drain ${node} --pod-selector=job-name`);
    await kubectl(`uncordon ${node}`);
    await kubectl("wait job/last-try --for=condition=Failed");
    await untilPrints("get pods -l job-name=more-tries", /Running/);
    await place.startBot({ pace: noRateLimit });
    assert.match(await told(card), /Its output was lost with the pod/);
  });
});
