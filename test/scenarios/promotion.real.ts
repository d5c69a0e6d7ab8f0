// Tests that a promotion goes through the real `helm` where Helm owns the workload, and only with values that its render proves.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { openRealHelm } from "../cluster/company/helm.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { approve, messageText, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { pinned, startStaging } from "../support/promotion.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "promoted";
const template = `apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ .Release.Name }} }
spec:
  selector: { matchLabels: { app: {{ .Release.Name }} } }
  template:
    metadata: { labels: { app: {{ .Release.Name }} } }
    spec:
      containers:
        - { name: {{ .Release.Name }}, image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}" }
        {{- if .Values.proxy }}
        - { name: proxy, image: "registry.test/proxy:{{ .Values.image.tag }}" }
        {{- end }}
`;
const rest = `promotion: { environments: [staging, production], namespaces: [{ staging: shop, production: ${namespace} }] }`;
const rules = `    - name: staging-first
      when: { verbs: promotion, environments: production, notHealthy: { in: staging, for: 30m } }
      deny: It must run in staging first.
`;

test("Guarantee (delivery): A promotion through Helm changes only the promoted images, and its rules hold until it runs", async (t) => {
  const cluster = await startTestCluster();
  const [helm, staging] = await Promise.all([openRealHelm(t, cluster), startStaging(t)]);
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  const admin = { context: "bot", user: "bot", token: cluster.tokenOf("admin") };
  writeFileSync(kubeconfig, kubeconfigText(cluster, [admin], "bot"));
  const config = (text: string) =>
    staging.config(oneApproval(text).replace("  rules:\n", `  rules:\n${rules}`)).replace(/^promotion:.*/m, rest);
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  t.after(() => cluster.stop());
  const stage = (name: string, tag: string) => {
    staging.cluster.objects.put(deployment({ namespace: "shop", name, image: `registry.test/app:${tag}` }));
    staging.cluster.advance(5_000);
  };
  await createNamespace(cluster, namespace);
  const chart = await helm.pack({
    "Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
    "values.yaml": "image: { repository: registry.test/app, tag: v1 }\n",
    "templates/all.yaml": template,
  });
  for (const name of ["plain", "shared"]) {
    await helm.run("install", name, chart, "-n", namespace, "--set", `proxy=${name === "shared"}`);
    stage(name, "v2");
  }
  await place.startBot({ pace: noRateLimit });
  const promote = (name: string) => `promote ${namespace}/deployment/${name} to production`;
  const manifest = () => helm.run("get", "manifest", "plain", "-n", namespace);

  assert.match(await sendCommand(place, ana, promote("shared")), /also give \S+ the image registry.test\/proxy:v2/);

  const outdated = await requestChange(place, ana, promote("plain"));
  stage("plain", "v3");
  await approve(place, ben, outdated);
  assert.match(await waitForCardText(place, outdated, /failed|is done|not confirmed/), /It must run in staging first/);
  assert.match(await manifest(), /app:v1"/);

  const card = await requestChange(place, ana, promote("plain"));
  assert.match(messageText(card), /Promote app:v3 from staging .* by helm upgrade.*Healthy in staging/s);
  await approve(place, ben, card);
  assert.match(await waitForCardText(place, card, /failed|is done|not confirmed/), /is done and verified/);
  assert.ok((await manifest()).includes(`"${pinned("registry.test/app:v3")}"`));
});
