// The contract of `helm install` and `helm uninstall` in the whole bot: the real Helm on a real API server, and the fakes.
// Ana has only `view` in the namespace, and the Secret reader. Finn may read the whole cluster.

import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { type JsonObject, textAt } from "../../src/core/json/json.ts";
import {
  approve,
  idOf,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { linkOf } from "../support/linked.ts";
import { type ChartShelf, chartPassword, definitionOf, ofRelease, siteChart } from "../support/published-charts.ts";
import { withRule } from "../support/secret-reader.ts";
import { ana, type BotEnv, ben, finn } from "../support/test-env.ts";

export interface InstallStage {
  readonly env: BotEnv;
  readonly shelf: ChartShelf;
  readonly namespace: string;
  /** These act as the cluster's admin. `namespace` defaults to the stage's, and is null for a kind without one. */
  live(kind: string, name: string, namespace?: string | null): Promise<JsonObject | null>;
  put(object: JsonObject): Promise<void>;
}

export const installLinks = () =>
  new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", [])],
    [finn, linkOf("finn@acme.example", ["operators"])],
  ]);

export const installKinds =
  "configmaps,persistentvolumeclaims,namespaces,deployments.apps,jobs.batch,customresourcedefinitions.apiextensions.k8s.io,gadgets.charts.example";

export const withInstallRule = (text: string): string =>
  withRule(
    text,
    "{ name: releases, when: { verbs: [helm install, helm uninstall, helm upgrade, helm rollback], groups: engineers }, approvals: { count: 1, from: [payments-leads, platform] } }",
  );

const rbac = "rbac.authorization.k8s.io";

export const finnsRights = (name: string): readonly JsonObject[] => [
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name },
    rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] }],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name },
    subjects: [{ apiGroup: rbac, kind: "User", name: "oidc:finn@acme.example" }],
  },
];

export const ended = /is done|failed|not confirmed|was interrupted|Nothing was changed|unknown/;

export function stageActions({ env, namespace, live }: InstallStage) {
  const there = (line: string): string => (line.includes(" -n ") ? line : `${line} -n ${namespace}`);
  return {
    there,
    say: (line: string, user = ana) => sendCommand(env, user, there(line)),
    /** Resolves to the card as the approver saw it. */
    async complete(line: string, user = ana): Promise<string> {
      const card = await requestChange(env, user, there(line));
      const shown = messageText(card);
      await approve(env, ben, card);
      assert.match(await waitForCardText(env, card, ended), /is done and verified/);
      return shown;
    },
    statusOf: async (release: string, revision = 1, place = namespace): Promise<string> =>
      textAt(await live("Secret", `sh.helm.release.v1.${release}.v${revision}`, place), "metadata", "labels", "status"),
  };
}

const keep = { annotations: { "helm.sh/resource-policy": "keep" } };
const claim = { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } };

export async function installContract(t: TestContext, stage: InstallStage): Promise<void> {
  const { env, shelf, namespace, live, put } = stage;
  const { there, say, complete, statusOf } = stageActions(stage);
  const imageOf = async (name: string) =>
    textAt(await live("Deployment", name), "spec", "template", "spec", "containers", 0, "image");
  const configMap = (name: string, metadata: JsonObject = {}) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, namespace, ...metadata },
  });
  for (const version of ["1.9.0", "1.10.0", "2.0.0-rc.1"]) shelf.publish(siteChart(version));

  await t.test(
    "Guarantee (delivery): An installation writes the approved version, even after a newer one is published",
    async () => {
      const card = await requestChange(env, ana, there("helm install news company/site"));
      assert.match(messageText(card), /Install chart site-1\.10\.0 as Helm release news/);
      assert.match(messageText(card), /chart site 1\.10\.0 from company, sha256:.*create \S+deployment\/news/s);
      shelf.publish(siteChart("1.11.0"));
      await approve(env, ben, card);
      assert.match(await waitForCardText(env, card, ended), /is done and verified/);
      assert.deepEqual([await statusOf("news"), await imageOf("news")], ["deployed", "registry.test/app:v1.10.0"]);
      assert.match(await say("helm install news company/site"), /exists already, and is deployed at revision 1/);
    },
  );

  await t.test("--or-install upgrades a release that exists, and installs one that does not", async () => {
    assert.match(
      await complete("helm upgrade news --or-install company/site --set tag=v2"),
      /Upgrade Helm release news/,
    );
    assert.match(
      await complete("helm upgrade sport --or-install site --set tag=v3"),
      /Install chart site-1\.11\.0 .* with tag=v3/,
    );
    assert.deepEqual([await imageOf("news"), await imageOf("sport")], ["registry.test/app:v2", "registry.test/app:v3"]);
  });

  await t.test(
    "Guarantee (delivery): An approved installation never upgrades, and an approved upgrade never installs",
    async () => {
      const install = await requestChange(env, ana, there("helm upgrade late --or-install site --set tag=v4"));
      await complete("helm install late site --version 1.9.0");
      await approve(env, ben, install);
      assert.match(await waitForCardText(env, install, ended), /Nothing was changed.*exists already/s);
      assert.equal(await imageOf("late"), "registry.test/app:v1.9.0");

      const upgrade = await requestChange(env, ana, there("helm upgrade late --or-install site --set tag=v4"));
      await complete("helm uninstall late");
      await approve(env, ben, upgrade);
      assert.match(await waitForCardText(env, upgrade, ended), /Nothing was changed.*There is no Helm release late/s);
      assert.deepEqual([await live("Deployment", "late"), await statusOf("late")], [null, ""]);
    },
  );

  await t.test("an uninstallation that keeps its history is undone by a rollback", async () => {
    assert.match(await complete("helm uninstall sport --keep-history"), /Its history of 1 revision stays/);
    assert.deepEqual([await live("Deployment", "sport"), await statusOf("sport")], [null, "uninstalled"]);
    assert.match(await say("helm install sport site"), /history still holds the name.*helm rollback sport 1 /s);
    assert.match(await complete("helm rollback sport 1"), /Bring back revision 1/);
    assert.equal(await imageOf("sport"), "registry.test/app:v3");

    await complete("helm uninstall sport --keep-history");
    assert.match(await complete("helm uninstall sport"), /Delete the history of the uninstalled/);
    assert.deepEqual([await statusOf("sport", 1), await statusOf("sport", 2)], ["", ""]);
  });

  await t.test(
    "Guarantee (delivery): An uninstallation deletes what its card says, and nothing that it says stays",
    async () => {
      const objects = [
        ofRelease("PersistentVolumeClaim", "-data", claim),
        ...["-kept", "-marked", "-taken"].map((suffix) =>
          ofRelease("ConfigMap", suffix, {}, suffix === "-kept" ? keep : {}),
        ),
      ];
      shelf.publish({ name: "store", objects });
      await complete("helm install db store");
      const labels = { "app.kubernetes.io/managed-by": "Helm" };
      const owner = (name: string) => ({
        "meta.helm.sh/release-name": name,
        "meta.helm.sh/release-namespace": namespace,
      });
      await put(configMap("db-marked", { labels, annotations: { ...owner("db"), ...keep.annotations } }));
      await put(configMap("db-taken", { labels, annotations: owner("news") }));

      const card = await complete("helm uninstall db");
      assert.match(card, /its volume may be deleted with all data/);
      assert.match(card, /Kept by helm.sh\/resource-policy: ConfigMap db-kept and ConfigMap db-marked\./);
      assert.match(card, /not marked as this release's: ConfigMap db-taken\..*history of 1 revision is deleted/s);
      assert.deepEqual([await live("PersistentVolumeClaim", "db-data"), await statusOf("db")], [null, ""]);
      for (const name of ["db-kept", "db-marked", "db-taken"])
        assert.notEqual(await live("ConfigMap", name), null, name);
    },
  );

  await t.test("an installation takes over only what a release of its name has left", async () => {
    assert.match(await say("helm install db store"), /db-taken.* exists and (does not belong|cannot be imported)/);
    shelf.publish({
      name: "store",
      version: "1.1.0",
      objects: [ofRelease("ConfigMap", "-kept", { data: { a: "b" } }, keep)],
    });
    const card = await complete("helm install db store");
    assert.match(card, /Helm takes over .*: ConfigMap db-kept.*would not restore the objects that exist now/s);
    assert.equal(textAt(await live("ConfigMap", "db-kept"), "data", "a"), "b");
  });

  await t.test("a namespace is created only on request, and definitions are a request of their own", async () => {
    const fresh = `${namespace}-fresh`;
    const files = { "crds/gadgets.yaml": JSON.stringify(definitionOf("gadgets", "Gadget")) };
    shelf.publish({ name: "gadgets", files, objects: [ofRelease("Gadget", "", { apiVersion: "charts.example/v1" })] });
    assert.match(await say(`helm install lab site -n ${fresh}`, finn), /has no namespace .*--create-namespace/s);

    const first = await requestChange(env, finn, `helm install lab gadgets -n ${fresh} --create-namespace`);
    assert.match(messageText(first), /Create 1 CustomResourceDefinition of chart gadgets.*request of its own/s);
    await approve(env, ben, first);
    assert.match(await waitForCardText(env, first, ended), /is done and verified/);
    const second = await env.card(({ text }) => /^Install chart gadgets-1\.0\.0.* waits/.test(text));
    assert.notEqual(idOf(second), idOf(first));
    assert.equal(await live("Namespace", fresh, null), null);
    assert.match(messageText(second), /create \S+namespace\//);
    await approve(env, ben, second);
    assert.match(await waitForCardText(env, second, ended), /is done and verified/);
    assert.notEqual(await live("Gadget", "lab", fresh), null);

    const removed = await requestAndComplete(env, finn, `helm uninstall lab -n ${fresh}`, ended);
    assert.match(removed, /is done and verified.*definitions from the chart's crds\/ folder stay/s);
    assert.equal(await live("Gadget", "lab", fresh), null);
    assert.notEqual(await live("CustomResourceDefinition", "gadgets.charts.example", null), null);
  });

  await t.test("Guarantee (delivery): No card or answer of an installation shows a value of its Secrets", () => {
    const shown = JSON.stringify([env.slack.messages("#platform-approvals"), env.slack.ephemerals(ana), env.faults]);
    assert.ok(shown.includes("news-login") && !shown.includes(chartPassword) && !shown.includes(btoa(chartPassword)));
  });
}
