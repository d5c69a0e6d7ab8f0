// Tests that the bot's Helm upgrade gives the same manifest and values as the real `helm` with the same flags,
// and that its automatic undo does.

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
import { kubeconfigText } from "../cluster/users.ts";
import { approve, messageText, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

const namespace = "helm-values";
/** Prints each value under `v`, with its Go type where `types` is on. */
const template = `{{- define "show" }}
{{- if kindIs "map" .v }}{{ range $k, $v := .v }}{{ $k }}:{{ include "show" (dict "v" $v "types" $.types) }} {{ end }}
{{- else if kindIs "slice" .v }}{{ range .v }}{{ include "show" (dict "v" . "types" $.types) }} {{ end }}
{{- else }}{{ .v }}{{ if .types }}({{ kindOf .v }}){{ end }}{{ end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}, annotations: { revision: "{{ .Release.Revision }}" } }
data:
  shown: {{ include "show" (dict "v" .Values.v "types" .Values.types) | quote }}
  {{- if .Values.later }}
  later: "{{ .Values.unused }}"
  {{- end }}
  {{- if .Values.dice }}
  dice: {{ randAlpha 20 }}
  {{- end }}
`;
const workload = `apiVersion: apps/v1
kind: Deployment
metadata: { name: cart }
spec:
  replicas: 2
  selector: { matchLabels: { app: cart } }
  template:
    metadata: { labels: { app: cart } }
    spec: { containers: [{ name: cart, image: "registry.test/cart:{{ .Values.image.tag }}" }] }
`;

test("Guarantee (delivery): Helm values keep their types and digits in an upgrade", async (t) => {
  const program = (await programsFor({ environment: process.env, say: () => undefined }, ["helm"])).get("helm") ?? "";
  process.env.PATH = `${dirname(program)}${delimiter}${process.env.PATH}`;
  const cluster = await startTestCluster();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const env = { HOME: directory, KUBECONFIG: cluster.kubeconfig("admin") };
  const helm = async (words: string) =>
    (await promisify(execFile)(program, [...words.split(" "), "-n", namespace], { env, cwd: directory })).stdout;
  mkdirSync(join(directory, "chart", "templates"), { recursive: true });
  writeFileSync(join(directory, "chart", "Chart.yaml"), "apiVersion: v2\nname: typed\nversion: 1.0.0\n");
  writeFileSync(join(directory, "chart", "values.yaml"), "types: true\nv: { limit: 3000000, gone: here }\n");
  writeFileSync(join(directory, "chart", "templates", "all.yaml"), template);
  writeFileSync(join(directory, "file.yaml"), 'v: { bytes: 52428800, few: 3, ratio: 0.25, zip: "01234", text: "42" }');
  await createNamespace(cluster, namespace);
  const kubeconfig = join(directory, "kubeconfig");
  const admin = { context: "bot", user: "bot", token: cluster.tokenOf("admin") };
  writeFileSync(kubeconfig, kubeconfigText(cluster, [admin], "bot"));
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config: oneApproval });
  t.after(() => cluster.stop());
  await place.startBot({ pace: noRateLimit });
  const dataOf = (manifest: string) => manifest.slice(manifest.indexOf("\ndata:")).trim();

  /** Gives the card. `installed` are the flags of the installation. */
  async function upgradesAsHelm(name: string, installed: string, typed: string): Promise<string> {
    const card = await requestChange(place, ana, `helm upgrade ${name} -n ${namespace} ${typed}`);
    await approve(place, ben, card);
    assert.match(await waitForCardText(place, card, /is done|failed|not confirmed/), /is done and verified/);
    const expected = await helm(`template ${name} chart ${installed} ${typed}`);
    assert.equal(dataOf(await helm(`get manifest ${name}`)), dataOf(expected));
    return messageText(card);
  }

  await t.test("values from --set stay integers, also beyond 2^53 and after a rollback has rounded them", async () => {
    const installed =
      "--set v.build=20270314,v.id=9007199254740993,v.low=-9007199254740995,v.few=3,v.zip=007,v.on=true,v.rate=1.10 " +
      "--set v.list[0].port=8080,v.list[1].port=4000000,v.a\\.b/c=1000000,unused=1234567890123456789 --set-string v.text=42";
    await helm(`install set chart ${installed}`);
    await upgradesAsHelm("set", installed, "--set later=true");
    await helm("rollback set 2");
    await upgradesAsHelm("set", `${installed} --set later=true`, "--set v.other=x");
  });

  await t.test("values from a file stay floats, and typed ones get Helm's types from every flag", async () => {
    await helm("install file chart -f file.yaml");
    const typed =
      "--set v.tag=1,v.big=9223372036854775807,v.over=9223372036854775808 --set v.tag=20270315,v.plus=+5,v.zero=0 " +
      "--set v.pad=0042,v.half=0.5,v.off=FALSE,v.gone=null --set-string v.s=20270316 --set-string v.t=true";
    assert.match(await upgradesAsHelm("file", "-f file.yaml", typed), /--set v\.tag=1 is overridden/);
  });

  await t.test("a release from both a file and --set keeps both", async () => {
    const installed = "-f file.yaml --set v.build=20270317";
    await helm(`install both chart ${installed}`);
    await upgradesAsHelm("both", installed, "--set v.other=x");
  });

  await t.test("an upgrade to a crashing image is undone by another, and the other values stay", async () => {
    mkdirSync(join(directory, "cart", "templates"), { recursive: true });
    writeFileSync(join(directory, "cart", "Chart.yaml"), "apiVersion: v2\nname: cart\nversion: 1.0.0\n");
    writeFileSync(join(directory, "cart", "templates", "all.yaml"), workload);
    await helm("install cart cart --set image.tag=v1,build=20270318");
    const kubectl = (words: string) => output(cluster.kubectl("admin", "-n", namespace, ...words.split(" ")));
    await kubectl("rollout status deployment/cart --timeout=60s");
    const before = [await helm("get manifest cart"), await helm("get values cart")];
    const command = `set image ${namespace}/cart cart=registry.test/cart:v2-broken --via helm --undo-if-worse`;
    const card = await requestChange(place, ana, command);
    await approve(place, ben, card);
    assert.match(await cardSaying(place, card, /Undone and verified|NOT undone|No undo/), /Undone and verified/);
    assert.deepEqual([await helm("get manifest cart"), await helm("get values cart")], before);
    assert.equal(JSON.parse(await helm("status cart -o json")).version, 3);
    assert.equal(await kubectl("get deployment cart -o=jsonpath={..containers[0].image}"), "registry.test/cart:v1");
  });

  await t.test("a release that unchanged values do not reproduce is refused", async () => {
    await helm("install mixed chart -f file.yaml --set v.small=2");
    await helm("install random chart --set dice=true");
    for (const command of ["mixed --set v.other=x", "random --set dice=false"])
      assert.match(
        await sendCommand(place, ana, `helm upgrade ${command} -n ${namespace}`),
        /even with unchanged values, in typed\/templates\/all\.yaml/,
      );
  });
});
