// Tests the Secret reader with the real `helm` on a real API server, for a person who has only `view`.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { tlsSecret } from "../../demo/secrets/controllers.ts";
import { programsFor } from "../cluster/build.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { messageText, oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { withExec, writePlugin } from "../support/exec-plugin.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withHelmRule, withSecretReader } from "../support/secret-reader.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "read-for-people";
const botNamespace = `${namespace}-bot`;
const hidden = {
  login: "correct-horse-battery",
  motto: "lighthouse",
  database: "plum-Orchard-71",
  other: "fig-Meadow-19",
};
const template = `{{- $existing := lookup "v1" "Secret" .Release.Namespace .Values.existingSecret }}
{{- if .Values.broken }}{{ fail (print "can't use " .Values.motto) }}{{ end }}
{{- if .Values.listAll }}{{ $all := lookup "v1" "Secret" .Release.Namespace "" }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: app, image: "registry.test/app:{{ .Values.tag }}" }] }
---
apiVersion: v1
kind: Secret
metadata: { name: web }
stringData: { login: {{ .Values.login }}-{{ .Values.tag }} }
{{- if .Values.extra }}
---
apiVersion: v1
kind: Secret
metadata: { name: extra }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: extra }
data: { copy: "see {{ $existing.data.word | b64dec }}" }
{{- end }}
`;

function writeChart(directory: string): string {
  const chart = join(directory, "chart");
  mkdirSync(join(chart, "templates"), { recursive: true });
  writeFileSync(join(chart, "Chart.yaml"), "apiVersion: v2\nname: web\nversion: 1.0.0\n");
  writeFileSync(join(chart, "values.yaml"), "tag: v1\nexistingSecret: database\n");
  writeFileSync(join(chart, "templates", "all.yaml"), template);
  return chart;
}

test("Guarantee (delivery): with the Secret reader, a person who has only view upgrades a release and rolls it back, and sees no value", async (t) => {
  const program = (await programsFor({ environment: process.env, say: () => undefined }, ["helm"])).get("helm") ?? "";
  process.env.PATH = `${dirname(program)}${delimiter}${process.env.PATH}`;
  const cluster = await startTestCluster();
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
  const apply = (text: string) => output(cluster.kubectlWithInput("admin", text, "apply", "-f", "-"));
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  for (const name of [namespace, botNamespace]) await createNamespace(cluster, name);
  await admin("create", "serviceaccount", "bot", "-n", botNamespace);
  await admin("create", "rolebinding", "view", "--clusterrole=view", "--group=oidc:readers");
  for (const name of ["database", "other"] as const)
    await admin("create", "secret", "generic", name, `--from-literal=word=${hidden[name]}`);
  await apply(JSON.stringify(tlsSecret({ name: "tls", namespace }, ["web.example"], Date.now())));
  const plugin = writePlugin(t);
  plugin.answer([{ token: (await admin("create", "token", "bot", "-n", botNamespace)).trim() }]);
  const env = await startBotEnv(t, {
    directory,
    kubeconfig: plugin.kubeconfig(cluster.server, {}, { "certificate-authority-data": btoa(cluster.caPem) }),
    context: "staging",
    // Other tests bind the first bot's roles.
    config: (text) =>
      `installation: reader\n${withSecretReader(withHelmRule(withMapping(oneApproval(withExec(text, plugin)))), [namespace])}`,
  });
  t.after(() => cluster.stop());
  const values = `--set=login=${hidden.login},motto=${hidden.motto}`;
  await promisify(execFile)(program, ["install", "web", writeChart(directory), values, "-n", namespace], {
    env: { HOME: directory, KUBECONFIG: cluster.kubeconfig("admin") },
  });
  const flags = [`--namespaces=${namespace}`, "--kinds=configmaps,deployments.apps", `--bot=${botNamespace}/bot`];
  const items = await printedRights(["--config", env.configFile, ...flags]);
  await apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", [])],
  ]);
  await env.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });
  const say = (line: string, user = ana) => sendCommand(env, user, `${line} -n ${namespace}`);
  const cards: string[] = [];

  await t.test("reads show the state, and only to those with view", async () => {
    assert.match(await say("helm list"), /web-1\.0\.0/);
    assert.match(await say("helm status web"), /is deployed/);
    assert.match(await say("certificates"), /web\.example/);
    assert.match(await say("secrets secret/database"), /no pod mounts/);
    assert.match(await say("helm values web"), /Forbidden/);
    assert.match(await say("helm history web", ben), /Forbidden.*role view there/s);
  });

  await t.test("a typed value reaches no other Secret, and an error quotes no stored value", async () => {
    assert.match(await say("helm upgrade web --set extra=true,existingSecret=other"), /cannot get resource/);
    assert.match(await say("helm upgrade web --set listAll=true"), /cannot list resource/);
    assert.match(await say("helm upgrade web --set broken=true"), /can't use /);
  });

  await t.test("an upgrade and its rollback run", async () => {
    for (const [line, tag] of [
      ["helm upgrade web --set tag=v2,extra=true", "v2"],
      ["helm rollback web", "v1"],
    ]) {
      cards.push(await requestAndComplete(env, ana, `${line} -n ${namespace}`, /is done|failed|not confirmed/));
      assert.match(cards.at(-1) ?? "", /is done and verified/);
      assert.equal(await admin("get", "deploy/web", "-o=jsonpath={..containers[0].image}"), `registry.test/app:${tag}`);
    }
    assert.match(await say("helm history web"), /Rollback to 1/);
  });

  await t.test("the account has only read Secrets, and no value has reached Slack", async () => {
    const calls = (await cluster.auditEvents())
      .filter(({ impersonatedUser }) => impersonatedUser?.username === "countersign.reader:secret-reader")
      .map(({ verb, objectRef }) => `${verb} ${objectRef?.resource} ${objectRef?.namespace}`);
    assert.deepEqual([...new Set(calls)].sort(), [`get secrets ${namespace}`, `list secrets ${namespace}`]);
    const text = [...cards, ...env.slack.ephemerals(ana).map(messageText)].join("\n");
    for (const value of Object.values(hidden)) assert.ok(!text.includes(value), `${value} in ${text}`);
  });
});
