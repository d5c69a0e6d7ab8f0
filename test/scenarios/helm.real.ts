// Tests the whole bot with the real `helm` on a real API server, as a read-only user.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { programsFor } from "../cluster/build.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { enforceByWebhook, withWebhook } from "../support/admission.ts";
import {
  approve,
  idOf,
  messageText,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { withExec, writePlugin } from "../support/exec-plugin.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "helm-releases";
const password = "correct-horse-battery";
const template = `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: {{ .Values.replicas }}
  minReadySeconds: {{ .Values.wait | default 0 }}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: app, image: "registry.test/app:{{ .Values.tag }}" }] }
---
apiVersion: v1
kind: Secret
metadata: { name: web }
stringData: { login: {{ .Values.login }} }
{{- if .Values.extra }}
---
apiVersion: v1
kind: ConfigMap
metadata: { name: extra }
data: { copy: {{ .Values.login }}, dice: "{{ if .Values.dice }}{{ randAlpha 20 }}{{ end }}" }
{{- end }}
{{- if .Values.endless }}
---
apiVersion: v1
kind: Pod
metadata: { name: endless, annotations: { helm.sh/hook: pre-upgrade } }
spec: { restartPolicy: Never, containers: [{ name: app, image: "registry.test/app:v1" }] }
{{- end }}
{{- if .Values.broken }}{{ fail (print "can't use " .Values.login) }}{{ end }}
---
apiVersion: batch/v1
kind: Job
metadata: { name: check, annotations: { helm.sh/hook: "test,pre-rollback" } }
spec:
  template:
    spec: { restartPolicy: Never, containers: [{ name: app, image: "registry.test/app:v1" }] }
`;

test("Guarantee (delivery): Helm runs as the requester, with the group that the approval grants and the request's id, and shows no secret", async (t) => {
  const program = (await programsFor({ environment: process.env, say: () => undefined }, ["helm"])).get("helm") ?? "";
  process.env.PATH = `${dirname(program)}${delimiter}${process.env.PATH}`;
  const cluster = await startTestCluster();
  const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const env = { HOME: directory, KUBECONFIG: cluster.kubeconfig("admin") };
  const helm = async (...args: readonly string[]) =>
    (await promisify(execFile)(program, [...args, "-n", namespace], { env })).stdout;
  const chart = join(directory, "chart");
  mkdirSync(join(chart, "templates"), { recursive: true });
  writeFileSync(join(chart, "Chart.yaml"), "apiVersion: v2\nname: web\nversion: 1.0.0\n");
  writeFileSync(join(chart, "values.yaml"), "replicas: 1\ntag: v1\n");
  writeFileSync(join(chart, "templates", "all.yaml"), template);
  await createNamespace(cluster, namespace);
  await there("create", "serviceaccount", "bot");
  await there(
    "create",
    "role",
    "read",
    "--verb=get,list",
    "--resource=secrets,configmaps,deployments,deployments/scale,replicasets,pods,hpa,pdb",
  );
  await there("create", "rolebinding", "read", "--role=read", "--group=oidc:readers");
  const plugin = writePlugin(t);
  const token = (await there("create", "token", "bot")).trim();
  plugin.answer([{ token }]);
  const kubeconfig = plugin.kubeconfig(cluster.server, {}, { "certificate-authority-data": btoa(cluster.caPem) });
  const place = await startBotEnv(t, {
    directory,
    kubeconfig,
    context: "staging",
    config: (text) => withWebhook(withMapping(oneApproval(withExec(text, plugin)))),
  });
  t.after(() => cluster.stop());
  await helm("install", "web", chart, "--set", `login=${password}`);
  const flags = [
    "--namespaces",
    namespace,
    "--kinds",
    "secrets,configmaps,deployments.apps,jobs.batch",
    "--bot",
    `${namespace}/bot`,
  ];
  const items = await printedRights(["--config", place.configFile, ...flags]);
  // Other tests bind roles of the same names.
  const rights = JSON.stringify({ apiVersion: "v1", kind: "List", items }, (key, value) =>
    key === "metadata" || key === "roleRef"
      ? { ...value, name: value.name.replace(/^countersign(?=:|$)/, namespace) }
      : value,
  );
  await output(cluster.kubectlWithInput("admin", rights, "apply", "-f", "-"));
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", [])],
  ]);
  const { port } = await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });
  await enforceByWebhook(t, cluster, { namespace, port });
  const web = `web -n ${namespace}`;
  const running = () => there("get", "deploy/web", "-o=jsonpath={.status.readyReplicas} {..containers[0].image}");
  const ended = /is done|failed|was interrupted|not confirmed/;

  await t.test("reads take the person's rights", async () => {
    assert.match(await sendCommand(place, ana, `helm values ${web}`), /login: .*\*\*\*/);
    assert.match(await sendCommand(place, ben, `helm values ${web}`), /no permission|Forbidden/i);
  });

  await t.test("an upgrade shows its difference, keeps the other values and ends with ready pods", async () => {
    const card = await requestChange(place, ana, `helm upgrade ${web} --set tag=v2,extra=true`);
    assert.match(messageText(card), /app:v1 → registry.test\/app:v2.*create \S+configmap\/extra/s);
    await approve(place, ben, card);
    assert.match(await waitForCardText(place, card, ended), /is done and verified/);
    assert.equal(await running(), "1 registry.test/app:v2");
    assert.deepEqual(JSON.parse(await helm("get", "values", "web", "-o=json")), {
      login: password,
      tag: "v2",
      extra: true,
    });
    const writes = await until({ what: "Helm's writes", withinMs: 10_000 }, async () => {
      const all = (await cluster.auditEvents()).filter(
        ({ user, verb, objectRef }) =>
          user.username.endsWith(`${namespace}:bot`) &&
          objectRef?.namespace === namespace &&
          !/get|list|watch/.test(verb),
      );
      return all.some(({ objectRef }) => objectRef?.resource === "deployments") ? all : undefined;
    });
    for (const { impersonatedUser } of writes) {
      assert.equal(impersonatedUser?.username, "oidc:ana@acme.example");
      assert.ok(impersonatedUser?.groups?.includes("countersign:approved:helm-upgrade"));
      assert.deepEqual(impersonatedUser?.extra, { "countersign.dev/request": [idOf(card)] });
    }
  });

  await t.test("the card says when a misspelled key changes nothing", async () => {
    const card = await requestChange(place, ana, `helm upgrade ${web} --set tga=v3`);
    assert.match(messageText(card), /These values change no object of the release/);
    await sendCommand(place, ana, `cancel ${/r-\w+/.exec(card.text)?.[0]}`);
  });

  await t.test("a chart that fails or renders differently each time is refused", async () => {
    assert.match(await sendCommand(place, ana, `helm upgrade ${web} --set broken=true`), /can't use \W*\*/);
    assert.match(await sendCommand(place, ana, `helm upgrade ${web} --set dice=true`), /renders differently/);
  });

  await t.test("a rollback shows its hook, a deletion and a change by hand, and makes them", async () => {
    await there("scale", "deploy/web", "--replicas=2");
    const card = await requestChange(place, ana, `rollback ${namespace}/deployment/web`);
    assert.match(card.text, /^Rollback of web by helm rollback/);
    assert.match(messageText(card), /hook pre-rollback: \S+job\/check.*delete \S+configmap\/extra.*replicas: 2 → 1/s);
    await approve(place, ben, card);
    assert.match(await waitForCardText(place, card, ended), /is done and verified/);
    assert.equal(await running(), "1 registry.test/app:v1");
    assert.equal(await there("get", "configmap/extra", "--ignore-not-found"), "");
    assert.match(await sendCommand(place, ana, `changes ${namespace}/deployment/web`), new RegExp(idOf(card)));
  });

  await t.test("the tests of a release run", async () => {
    assert.match(await requestAndComplete(place, ana, `helm test ${web}`, ended), /tests of revision 3 passed/);
  });

  await t.test("a rollback ends the wait for a stuck upgrade, which is not reported as done", async () => {
    const card = await requestChange(place, ana, `helm upgrade ${web} --set tag=v3,wait=500`);
    await approve(place, ben, card);
    await there("wait", "--for=create", "secret/sh.helm.release.v1.web.v4", "--timeout=90s");
    await there("wait", "--for=jsonpath={.metadata.labels.status}=deployed", "secret/sh.helm.release.v1.web.v4");
    await requestAndComplete(place, ana, `helm rollback ${web}`);
    assert.match(
      await waitForCardText(place, card, /is done|failed|superseded|replaced|stopped/),
      /superseded by \S+ \(helm rollback\)/i,
    );
  });

  await t.test("an upgrade that the server rejects has failed", async () => {
    assert.match(
      await requestAndComplete(place, ana, `helm upgrade ${web} --set replicas=-1`, ended),
      /Revision 6 is failed/,
    );
  });

  await t.test("a patch of what Helm owns is put into the release, and scale goes through Helm", async () => {
    await helm("rollback", "web", "3", "--no-hooks");
    const setImage = `set image ${namespace}/deployment/web app=registry.test/app:v4`;
    assert.match(await requestAndComplete(place, ana, setImage, ended), /is done.*Keep it: plan a Helm upgrade/s);
    assert.match(await helm("get", "manifest", "web"), /app:v1"/);
    const kept = await requestAndComplete(place, ana, `${setImage} --via helm`, ended);
    assert.match(kept, /is done and verified.*it has \S+:v4, and the release has \S+:v1/s);
    const scaled = await requestAndComplete(place, ana, `scale ${namespace}/deployment/web 2 --via helm`, ended);
    assert.match(scaled, /from 1 to 2 replicas, by helm upgrade is done and verified/);
    assert.equal(await running(), "2 registry.test/app:v4");
    const values = JSON.parse(await helm("get", "values", "web", "-o=json"));
    assert.deepEqual(values, { login: password, tag: "v4", replicas: 2 });
  });

  await place.stopBot();
  const cards = place.slack.messages("#platform-approvals");
  const all = JSON.stringify([cards, place.slack.ephemerals(ana), place.faults, await place.records()]);
  assert.ok(cards.length > 0 && !all.includes(password) && !all.includes(token));

  await t.test(
    "a bot that is killed during a hook does not run Helm again, and names who left the release pending",
    async (t) => {
      await helm("rollback", "web", "3", "--no-hooks", "--force-conflicts");
      await there("rollout", "status", "deploy/web");
      const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
      writeFileSync(
        kubeconfig,
        kubeconfigText(cluster, [{ context: "bot", user: "bot", token: cluster.tokenOf("admin") }], "bot"),
      );
      const testEnv = await startBotEnv(t, { directory, kubeconfig, context: "bot", config: oneApproval });
      let aheadMs = 0;
      const bot = new CrashingBot(testEnv, () => Date.now() + aheadMs);
      t.after(() => bot.end());
      await bot.start();
      const card = await requestChange(testEnv, ana, `helm upgrade ${web} --set endless=true,tag=v9`);
      await approve(testEnv, ben, card);
      await there("wait", "--for=create", "pod/endless", "--timeout=90s");
      bot.kill();
      await bot.gone();
      aheadMs = 30_000;
      await bot.start();
      assert.match(await waitForCardText(testEnv, card, ended), /Not confirmed. Revision 11 is pending-upgrade/);
      assert.match(
        await sendCommand(testEnv, ben, `helm rollback ${web}`),
        new RegExp(`revision 11.*request ${idOf(card)} of ana`),
      );
      assert.equal(await running(), "1 registry.test/app:v1");
      await bot.stop();
    },
  );

  await t.test("Helm never ran the kubeconfig's exec plugin", () => {
    const homes = new Set(plugin.runs().map(({ env }) => env.HOME));
    assert.deepEqual([...homes], [process.env.HOME]);
  });
});
