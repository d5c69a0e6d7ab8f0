// Tests upgrades of a chart with subcharts, with the real `helm`, a real OCI registry and a real API server.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { copyFileSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { textAt } from "../../src/core/json/json.ts";
import { tryJson } from "../../src/core/json/read-json.ts";
import { runCli } from "../cli/capture.ts";
import { configText } from "../cli/config.ts";
import { storeChart } from "../cluster/company/charts.ts";
import { type ChartSource, openRealHelm } from "../cluster/company/helm.ts";
import { startRegistry } from "../cluster/company/registry.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { serveFiles } from "../support/chart-repository.ts";
import { approve, messageText, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = `helm-charts-${process.pid}`;
const rules = `    - name: no-old-stores
      when: { verbs: helm upgrade, args: { version: "0.*" } }
      deny: Versions before 1.0.0 are not supported.
    - name: not-this-tag
      when: { verbs: helm upgrade, args: { set: "*image.tag=latest*" } }
      deny: Name a release.
`;

test("upgrades of a chart with subcharts", async (t) => {
  // A missing registry must fail the test before the cluster starts, which would keep the process alive.
  const [registry, repository] = await Promise.all([startRegistry(t), serveFiles(t)]);
  const cluster = await startTestCluster();
  const helm = await openRealHelm(t, cluster);
  await createNamespace(cluster, namespace);
  const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
  const publish = async (chart: ChartSource) => {
    const archive = await helm.pack(chart);
    await helm.run("push", archive, registry.url, ...registry.helmFlags);
    return { archive, digest: `sha256:${createHash("sha256").update(readFileSync(archive)).digest("hex")}` };
  };
  const install = (name: string, archive: string, ...flags: readonly string[]) =>
    helm.run("install", name, archive, "-n", namespace, "--skip-crds", ...flags);
  const [first, second] = [await publish(storeChart("1.0.0")), await publish(storeChart("2.0.0+build.7"))];
  await install("shop", first.archive, "--set", "extraEnvVars[0].name=MODE,extraEnvVars[0].value=slow");
  repository.files.set("/index.yaml", "apiVersion: v1\nentries: {}\n");

  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  const admin = { context: "bot", user: "bot", token: cluster.tokenOf("admin") };
  writeFileSync(kubeconfig, kubeconfigText(cluster, [admin], "bot"));
  const entries = [
    registry.entry,
    { name: "museum", url: repository.url, caFile: repository.caFile, allowPrivateNetwork: true },
  ];
  const config = (text: string) =>
    `${oneApproval(text).replace("  rules:\n", `  rules:\n${rules}`)}\nhelm-repositories: ${JSON.stringify(entries)}\n`;
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  t.after(() => cluster.stop());
  const { botToken, appToken, apiUrl } = place.slack;
  const named = (name: string) => (name === "REGISTRY_PASSWORD" ? registry.password : undefined);
  await place.startBot({ pace: noRateLimit, secrets: { botToken, appToken, apiUrl, signingSecret: null, named } });
  const upgrade = (words: string) => `helm upgrade ${words} -n ${namespace}`;
  const ended = /is done|failed|not confirmed|Nothing was changed/;
  const done = async (words: string): Promise<string> => {
    const card = await requestChange(place, ana, upgrade(words));
    await approve(place, ben, card);
    assert.match(await waitForCardText(place, card, ended), /is done and verified/);
    return messageText(card);
  };
  const password = await there("get", "secret/shop-store", "-o=jsonpath={.data.password}");

  await t.test("values reach aliased, disabled and nested subcharts, and the random password stays", async () => {
    const card = await done(
      "shop --set sessions.size=large,search.enabled=true --set search.index.size=huge,extraEnvVars[0].value=fast,auth.existingSecret=shop-store,extraEnvVarsSecret=shop-env",
    );
    assert.ok(card.includes(`chart store 1.0.0 from registry, ${first.digest}`), card);
    assert.match(card, /A checksum annotation changes with any upgrade/);
    assert.match(card, /hook pre-upgrade: \S+configmap\/shop-schema/);
    assert.match(card, /storefront MODE=fast \(was slow\)/);
    const sizes = await there(
      "get",
      "configmaps",
      "-o=jsonpath={range .items[?(.data.size)]}{.metadata.name}={.data.size} {end}",
    );
    assert.equal(sizes.trim(), "shop-index=huge shop-pages=small shop-search=small shop-sessions=large");
    assert.equal(await there("get", "deploy/shop-store", "-o=jsonpath={..env}"), '[{"name":"MODE","value":"fast"}]');
    assert.equal(await there("get", "secret/shop-store", "-o=jsonpath={.data.password}"), password);
  });

  await t.test("rules see the version, and values however they are escaped", async () => {
    assert.match(await sendCommand(place, ana, upgrade("shop --version 3.0.0")), /has no version 3.0.0 of chart store/);
    await publish(storeChart("0.9.0"));
    assert.match(await sendCommand(place, ana, upgrade("shop --version 0.9.0")), /before 1.0.0 are not supported/);
    assert.match(await sendCommand(place, ana, upgrade(String.raw`shop --set im\age.tag=l\atest`)), /Name a release/);
  });

  await t.test(
    "Guarantee (delivery): A rule that allows certain Helm values allows no other chart with them",
    async () => {
      const text = configText({
        dataDirectory: directory,
        checkpoints: join(directory, "checkpoints"),
        clusters: `  - { name: production, environment: production, kubeconfig: ${kubeconfig} }`,
        rules: `  - { name: replicas, when: { verbs: helm upgrade, args: { set: "replicaCount=*" } }, allow: true }
  - { name: objects, when: { verbs: [apply, scale, set image] }, allow: true }`,
        more: `helm-repositories: ${JSON.stringify(entries)}`,
      });
      const env = { REGISTRY_PASSWORD: registry.password };
      const flags = ["--config", writeTemporaryFile(t, "countersign.yaml", text), "--as", ana, "--json"];
      const decided = async (words: string) => {
        const { out, err } = await runCli(["plan", ...upgrade(words).split(" "), ...flags], env);
        return textAt(tryJson(out), "decision", "kind") || out + err;
      };
      assert.equal(await decided("shop --set replicaCount=2"), "allow");
      assert.equal(await decided("shop --set replicaCount=2 --version 2.0.0+build.7"), "deny");
    },
  );

  await t.test("Guarantee (delivery): A chart that is published again after the request does not run", async () => {
    await publish(storeChart("1.1.0"));
    const card = await requestChange(place, ana, upgrade("shop --version 1.1.0"));
    // It renders the same, so only the digest tells.
    await publish({ ...storeChart("1.1.0"), "CHANGES.txt": "Another archive." });
    await approve(place, ben, card);
    assert.match(
      await waitForCardText(place, card, ended),
      /Nothing was changed: Chart store 1.1.0 was published again/,
    );
    assert.match(await helm.run("list", "-n", namespace), /store-1.0.0/);
  });

  await t.test("--version upgrades the chart, keeps the values, and names the risk and the CRDs", async () => {
    const card = await done("shop --version 2.0.0+build.7");
    assert.match(card, /from 1.0.0 to 2.0.0\+build.7, a new major version. The app goes from v1 to v2/);
    assert.match(card, /other files in crds\//);
    assert.ok(card.includes(second.digest) && !card.includes("checksum annotation"), card);
    assert.equal(
      await there("get", "deploy/shop-store", "-o=jsonpath={..image} {..env[0].value}"),
      "registry.test/store:v2 fast",
    );
  });

  await t.test(
    "Guarantee (delivery): A chart from a repository is used only if it renders the running release unchanged",
    async () => {
      await publish(storeChart("1.2.0"));
      const patched = { ...storeChart("1.2.0"), "charts/cache/values.yaml": "size: patched\n" };
      await install("fork", await helm.pack(patched));
      assert.match(
        await sendCommand(place, ana, upgrade("fork --set replicaCount=2")),
        /even with unchanged values, in store\/charts\/\w+\/templates\/settings.yaml.*another chart than store 1.2.0 of registry/s,
      );
    },
  );

  await t.test(
    "a repository's index leads to the chart, and an autoscaler's first scale-down is on the card",
    async () => {
      const archive = await helm.pack(storeChart("1.3.0"));
      await install("auto", archive, "--set", "replicaCount=3");
      const command = "auto --set autoscaling.enabled=true";
      assert.match(await sendCommand(place, ana, upgrade(command)), /asked registry, museum.*helm-repositories/s);
      copyFileSync(second.archive, join(dirname(archive), "other.tgz"));
      await helm.run("repo", "index", dirname(archive));
      repository.files.set("/index.yaml", readFileSync(join(dirname(archive), "index.yaml")));
      repository.files.set("/store-1.3.0.tgz", readFileSync(archive));
      const card = await done(command);
      assert.match(card, /from museum.*spec.replicas: 3 → 1/s);
      assert.match(card, /goes from 3 to 1/);
      assert.equal(await there("get", "deploy/auto-store", "-o=jsonpath={.spec.replicas}"), "1");
    },
  );

  await t.test("the stored chart serves while its subcharts stay switched off", async () => {
    const dependencies = [{ name: "search", version: "1.0.0", condition: "withSearch" }];
    const chart = {
      "Chart.yaml": JSON.stringify({ apiVersion: "v2", name: "lone", version: "1.0.0", dependencies }),
      "Chart.lock": JSON.stringify({ dependencies }),
      "values.yaml": "withSearch: false\nsize: small\n",
      "templates/a.yaml":
        "{ apiVersion: v1, kind: ConfigMap, metadata: { name: lone }, data: { size: {{ .Values.size }} } }",
      "charts/search/Chart.yaml": "apiVersion: v2\nname: search\nversion: 1.0.0\n",
    };
    await install("lone", await helm.pack(chart));
    assert.match(await done("lone --set size=large"), /small → large/);
    assert.match(
      await sendCommand(place, ana, upgrade("lone --set withSearch=true")),
      /may switch on.*helm-repositories/s,
    );
  });

  await place.stopBot();
  const all = JSON.stringify([
    place.slack.messages("#platform-approvals"),
    place.slack.ephemerals(ana),
    place.faults,
    await place.records(),
  ]);
  for (const secret of [password, atob(password), registry.password]) assert.ok(!all.includes(secret));
});
