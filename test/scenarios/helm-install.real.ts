// Tests `helm install` and `helm uninstall` with the real `helm` on a real API server, under enforcement.

import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type JsonObject, textAt } from "../../src/core/json/json.ts";
import { openRealHelm } from "../cluster/company/helm.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import {
  ended,
  finnsRights,
  type InstallStage,
  installContract,
  installKinds,
  installLinks,
  stageActions,
  withInstallRule,
} from "../contracts/helm-install.ts";
import { enforceByWebhook, withWebhook } from "../support/admission.ts";
import { requestAndComplete } from "../support/chat.ts";
import { linkedPeople, printedRights, viewBinding, withMapping } from "../support/linked.ts";
import { definitionOf, ofRelease, packChart, serveCharts } from "../support/published-charts.ts";
import { noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { withSecretReader } from "../support/secret-reader.ts";
import { ana, finn, startBotEnv } from "../support/test-env.ts";

const namespace = "helm-installs";
const botNamespace = "helm-installer";

const withRandomPassword = `{{- $password := randAlphaNum 24 }}
apiVersion: v1
kind: Secret
metadata: { name: {{ .Release.Name }} }
data:
  password: {{ $password | b64enc | quote }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  annotations:
    checksum/secret: {{ $password | sha256sum }}
data:
  size: "{{ .Values.size }}"
  dice: "{{ if .Values.dice }}{{ randAlpha 20 }}{{ end }}"
  peek: "{{ if .Values.peek }}{{ (lookup "v1" "Secret" .Release.Namespace .Values.peek).data }}{{ end }}"
`;

function hook(suffix: string, events: string, data: JsonObject = {}): JsonObject {
  return ofRelease("ConfigMap", suffix, { data }, { annotations: { "helm.sh/hook": events } });
}

test("installations and uninstallations with the real helm", async (t) => {
  const cluster = await startTestCluster();
  const helm = await openRealHelm(t, cluster);
  const shelf = await serveCharts(t);
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  const apply = async (text: string) =>
    void (await output(
      cluster.kubectlWithInput("admin", text, "apply", "--server-side", "--force-conflicts", "-f", "-"),
    ));
  for (const name of [namespace, botNamespace]) await createNamespace(cluster, name);
  await admin("create", "serviceaccount", "bot", "-n", botNamespace);

  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  const token = (await admin("create", "token", "bot", "-n", botNamespace)).trim();
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"));
  const config = (text: string) =>
    withWebhook(withSecretReader(withMapping(withInstallRule(withRunbooks({})(text))), [namespace])) + shelf.section;
  const env = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  t.after(() => cluster.stop());

  const printed = await printedRights([
    "--config",
    env.configFile,
    `--kinds=${installKinds}`,
    `--bot=${botNamespace}/bot`,
  ]);
  const items = [...printed, ...finnsRights(`${namespace}-finn`), viewBinding("oidc:readers", namespace)];
  // Other tests bind roles of the same names.
  await apply(
    JSON.stringify({ apiVersion: "v1", kind: "List", items }, (key, value) =>
      key === "metadata" || key === "roleRef"
        ? { ...value, name: value.name.replace(/^countersign(?=:|$)/, namespace) }
        : value,
    ),
  );
  const { port } = await env.startBot({ wrapDirectory: linkedPeople(installLinks()), pace: noRateLimit });
  await enforceByWebhook(t, cluster, { namespace, port });

  const stage: InstallStage = {
    env,
    shelf,
    namespace,
    async live(kind, name, place = namespace) {
      const text = await admin("get", kind, name, "--ignore-not-found", "-o=json", ...(place ? ["-n", place] : []));
      return text === "" ? null : JSON.parse(text);
    },
    put: (object) => apply(JSON.stringify(object)),
  };
  const { there, say, complete, statusOf } = stageActions(stage);
  const { live } = stage;
  await installContract(t, stage);

  await t.test("a chart may draw its passwords at random, and nothing else", async () => {
    shelf.publish({ name: "vault", files: { "templates/all.yaml": withRandomPassword } });
    assert.match(
      await say("helm install vault vault --set dice=true"),
      /renders differently each time, in vault\/templates\/all/,
    );
    assert.match(await complete("helm install vault vault --set size=2000000"), /draws these keys .*: password\./);
    assert.match(atob(textAt(await live("Secret", "vault"), "data", "password")), /^\w{24}$/);
    assert.equal(textAt(await live("ConfigMap", "vault"), "data", "size"), "2000000");
    assert.match(await helm.run("status", "vault", "-n", namespace), /STATUS: deployed/);
  });

  await t.test("Guarantee (delivery): A new chart can't look up a Secret through the Secret reader", async () => {
    assert.match(await say("helm install thief vault --set peek=news-login"), /can't install.*cannot get resource/s);
  });

  await t.test("hooks run, and one that replaces an object says so", async () => {
    const objects = [
      ofRelease("ConfigMap", "", {}),
      hook("-both", "pre-install,pre-delete"),
      hook("-last", "post-delete"),
    ];
    shelf.publish({ name: "hooked", objects });
    assert.match(await complete("helm install hooked hooked"), /hook pre-install: \S+configmap\/hooked-both/);
    const uid = textAt(await live("ConfigMap", "hooked-both"), "metadata", "uid");

    assert.match(await complete("helm uninstall hooked"), /hook post-delete: \S+hooked-last.*delete \S+hooked-both/s);
    assert.notEqual(textAt(await live("ConfigMap", "hooked-both"), "metadata", "uid") || uid, uid);
    assert.notEqual(await live("ConfigMap", "hooked-last"), null);
  });

  await t.test("a failed hook leaves the release, which --no-hooks then removes", async () => {
    shelf.publish({
      name: "stuck",
      objects: [ofRelease("ConfigMap", "", {}), hook("-bad", "pre-delete", { "no key": "" })],
    });
    await complete("helm install stuck stuck");
    assert.match(
      await requestAndComplete(env, ana, there("helm uninstall stuck"), ended),
      /failed.*Revision 1 is uninstalling/s,
    );
    assert.notEqual(await live("ConfigMap", "stuck"), null);

    assert.match(await complete("helm uninstall stuck --no-hooks"), /delete hooks do not run/);
    assert.deepEqual([await live("ConfigMap", "stuck"), await statusOf("stuck")], [null, ""]);
  });

  await t.test("only the definitions of subcharts that are on are planned", async () => {
    const subchart = (name: string) =>
      packChart({ name, files: { "crds/all.yaml": JSON.stringify(definitionOf(`${name}s`, name.toUpperCase())) } });
    const dependencies = ["cog", "pin"].map((name) => ({ name, version: "1.0.0", condition: `${name}.enabled` }));
    const files = {
      "Chart.yaml": JSON.stringify({
        apiVersion: "v2",
        name: "kit",
        version: "1.0.0",
        kubeVersion: ">=1.30.0-0",
        dependencies,
      }),
      "charts/cog-1.0.0.tgz": subchart("cog"),
      "charts/pin-1.0.0.tgz": subchart("pin"),
    };
    shelf.publish({ name: "kit", files });
    const plan = await say("helm install kit kit --set pin.enabled=false --dry-run", finn);
    assert.match(plan, /Create 1 CustomResourceDefinition.*cogs\.charts\.example/s);
  });
});
