// Tests what holds back an installation or an uninstallation: rules, freezes, break-glass, a halt and a crash.

import assert from "node:assert/strict";
import { test } from "node:test";
import { textAt } from "../../src/core/json/json.ts";
import { ended } from "../contracts/helm-install.ts";
import { breakGlass, breakGlassSection } from "../support/break-glass.ts";
import {
  approve,
  idOf,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { useFakeHelm } from "../support/helm-release.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ofRelease, serveCharts, siteChart } from "../support/published-charts.ts";
import {
  accountUser,
  grantAccountRights,
  noRateLimit,
  startApprovedRun,
  waitForRunText,
  withRunbooks,
} from "../support/runbooks.ts";
import { faultOnce, holdDuring, isWriteTo, writesFor } from "../support/scenario-steps.ts";
import { ana, ben, finn, startTestEnv } from "../support/test-env.ts";
import { makeAdmin, makeBotAdmin } from "./ways/stage.ts";

const approvals = { count: 1, from: ["payments-leads", "platform"] };
const rules = [
  { name: "releases", when: { verbs: ["helm install", "helm uninstall"], namespaces: ["shop", "default"] }, approvals },
  {
    name: "no-return",
    when: { verbs: "helm install", args: { release: "retired" }, if: 'typed == "helm rollback"' },
    deny: "It stays away.",
  },
  { name: "runs", when: { verbs: "run runbook" }, approvals },
  { name: "closed", when: { verbs: "apply", namespaces: "default" }, deny: "Nothing is applied there." },
  { name: "precious", when: { verbs: "delete", labels: { precious: "yes" } }, deny: "It is precious." },
  {
    name: "no-old",
    when: { verbs: "helm install", args: { chart: "company/site", version: "0.*" } },
    deny: "Too old.",
  },
];
const runbooks = { preview: { steps: [{ name: "install", command: "helm install preview company/site" }] } };

test("what holds back an installation or an uninstallation", async (t) => {
  useFakeHelm(t);
  const shelf = await serveCharts(t);
  const wide = breakGlassSection().replace("environments: production", 'verbs: ["*", "helm *", helm uninstall]');
  const env = await startTestEnv(t, { config: (text) => withRunbooks(runbooks, rules)(text) + wide + shelf.section });
  const { cluster } = env;
  makeBotAdmin(env);
  grantAccountRights(env);
  makeAdmin(env, accountUser);
  const clock = new JumpClock();
  await env.startBot({ clock, pace: noRateLimit });

  for (const version of ["0.9.0", "1.0.0"]) shelf.publish(siteChart(version));
  const say = (line: string) => sendCommand(env, ana, line.includes(" -n ") ? line : `${line} -n shop`);
  const install = (name: string) => requestAndComplete(env, ana, `helm install ${name} site -n shop`);
  const live = (kind: string, name: string) => cluster.objects.get({ kind, namespace: "shop", name });
  const statusOf = (name: string) =>
    textAt(live("Secret", `sh.helm.release.v1.${name}.v1`), "metadata", "labels", "status");
  const configMap = (name: string, metadata = {}) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, namespace: "shop", ...metadata },
  });

  await t.test(
    "Guarantee (policy): What denies apply or delete of an object denies a release that has it",
    async () => {
      shelf.publish({ name: "far", objects: [ofRelease("ConfigMap", "", {}, { namespace: "default" })] });
      assert.match(await say("helm install far far"), /Nothing is applied there/);

      shelf.publish({
        name: "hooked",
        objects: [ofRelease("ConfigMap", "", {}, { annotations: { "helm.sh/hook": "pre-install" } })],
      });
      cluster.objects.put(configMap("jewel", { labels: { precious: "yes" } }));
      assert.match(await say("helm install jewel hooked"), /It is precious/);

      await install("gem");
      const { metadata } = live("ConfigMap", "gem-settings") as { metadata: { labels: object } };
      cluster.objects.put(configMap("gem-settings", { ...metadata, labels: { ...metadata.labels, precious: "yes" } }));
      assert.match(await say("helm uninstall gem"), /It is precious/);
    },
  );

  await t.test("rules see one spelling of a chart, and --or-install is decided as the installation", async () => {
    for (const chart of ["site", "company/site", `${shelf.url}/site`])
      assert.match(await say(`helm install old ${chart} --version 0.9.0`), /Too old/, chart);
    assert.match(
      await say("helm upgrade old --or-install site -n monitoring"),
      /Only a rule with “verbs: helm install”/,
    );
  });

  await t.test("a chart that is not in a configured repository is declined with the way to go", async () => {
    for (const chart of ["./site", "charts/a/site", "site-1.0.0.tgz", `${shelf.url}/site-1.0.0.tgz`])
      assert.match(await say(`helm install a ${chart}`), /Publish .* helm template/s, chart);
    assert.match(await say("helm install a bitnami/site"), /bitnami is not one of the bot's.*company\/site/s);
    assert.match(await say("helm install a oci://registry.example/charts/site"), /is not one of the bot's/);
    assert.match(await say("helm install a company/nothing"), /has no chart nothing/);
  });

  await t.test("pasted lines are offered, with what they leave out", async () => {
    assert.match(
      await say("helm upgrade --install a company/site --wait"),
      /helm upgrade a --namespace shop --or-install company\/site/,
    );
    assert.match(
      await say("helm install a company/site -f values.yaml --atomic"),
      /Left out: “-f values.yaml”, “--atomic”.*only a dry run/s,
    );
    assert.match(await say("helm del gem --keep-history"), /helm uninstall gem .*--keep-history/);
    assert.match(
      await say("helm upgrade gem ./chart --reuse-values --set tag=v2"),
      /helm upgrade gem .*--set tag=v2 .*--dry-run.*own chart/s,
    );
  });

  await t.test("Guarantee (emergencies): Break-glass installs or uninstalls only if it lists that verb", async () => {
    const installing = await requestChange(env, ana, "helm install rushed site -n shop");
    assert.match(
      await sendCommand(env, ana, `breakglass ${idOf(installing)} because it is urgent`),
      /unless its “when.verbs” lists it/,
    );
    await approve(env, ben, installing);
    await waitForCardText(env, installing, /is done/);

    const removing = await requestChange(env, ana, "helm uninstall rushed -n shop");
    await breakGlass(env, ana, { id: idOf(removing), target: "rushed" });
    assert.match(await waitForCardText(env, removing, ended), /is done/);
  });

  await t.test(
    "Guarantee (policy): A rollback to an uninstalled revision is an installation, for rules and for break-glass",
    async () => {
      for (const name of ["retired", "resting"]) {
        await install(name);
        await requestAndComplete(env, ana, `helm uninstall ${name} -n shop --keep-history`);
      }
      assert.match(await say("helm rollback retired 1"), /counts as “helm install” here. It stays away/);

      const card = await requestChange(env, ana, "helm rollback resting 1 -n shop");
      assert.match(messageText(card), /Uninstall it, and keep its history/);
      assert.match(
        await sendCommand(env, ana, `breakglass ${idOf(card)} because it is urgent`),
        /can't run helm install unless its “when.verbs” lists it/,
      );
    },
  );

  await t.test("a freeze of one workload stops the uninstallation of its release", async () => {
    await install("icy");
    await requestAndComplete(env, ana, "freeze production:shop/deployment/icy because it is measured", /is done/);
    assert.match(await say("helm uninstall icy"), /blocked by a freeze/);
  });

  await t.test(
    "Guarantee (delivery): An object that is made anew during an uninstallation stays, and so does the history",
    async () => {
      await install("raced");
      const card = await requestChange(env, ana, "helm uninstall raced -n shop");
      const replaced = holdDuring({ cluster, clock }, isWriteTo("raced"), async () => {
        cluster.objects.delete({ kind: "ConfigMap", namespace: "shop", name: "raced-settings" });
        cluster.objects.put(configMap("raced-settings"));
      });
      await approve(env, ben, card);
      await replaced;
      assert.match(await waitForCardText(env, card, ended), /Revision 1 is uninstalling/);
      assert.ok(live("ConfigMap", "raced-settings"));
      assert.match(await requestAndComplete(env, ana, "helm uninstall raced -n shop"), /not marked as this release's/);
    },
  );

  await t.test("Guarantee (delivery): Helm deletes nothing before it has marked the approved revision", async () => {
    await install("unmarked");
    const card = await requestChange(env, ana, "helm uninstall unmarked -n shop");
    faultOnce(cluster, isWriteTo("sh.helm.release.v1.unmarked.v1"), { status: 403 });
    await approve(env, ben, card);
    assert.match(await waitForCardText(env, card, ended), /The release is still there/);
    assert.deepEqual(
      writesFor(cluster, idOf(card)).filter(({ method }) => method === "DELETE"),
      [],
    );
    assert.ok(live("Deployment", "unmarked"));
  });

  await t.test("a runbook installs a chart as its account", async () => {
    await waitForRunText(env, await startApprovedRun(env, "run runbook preview"), /is done|succeeded|finished/i);
    assert.equal(statusOf("preview"), "deployed");
  });

  await t.test(
    "Guarantee (emergencies): A halt stops an uninstallation between two objects, and keeps its history",
    async () => {
      await install("halted");
      const card = await requestChange(env, ana, "helm uninstall halted -n shop");
      assert.match(messageText(card), /delete \S+deployment\/halted/);
      const halted = holdDuring({ cluster, clock }, isWriteTo("halted"), () =>
        sendCommand(env, finn, "halt because it is the wrong one"),
      );
      await approve(env, ben, card);
      await halted;
      assert.match(await waitForCardText(env, card, ended), /Revision 1 is uninstalling. Some objects may be gone/);
      assert.ok(live("ConfigMap", "halted-settings"));
    },
  );
});

test("Guarantee (execution): A bot that dies during an installation or an uninstallation does not run Helm again", async (t) => {
  useFakeHelm(t);
  const shelf = await serveCharts(t);
  shelf.publish(siteChart("1.0.0"));
  const env = await startTestEnv(t, { config: (text) => withRunbooks({}, rules)(text) + shelf.section });
  makeBotAdmin(env);
  let aheadMs = 0;
  const bot = new CrashingBot(env, () => Date.now() + aheadMs);
  t.after(() => bot.end());
  await bot.start();

  async function crashDuring(line: string, name: string): Promise<string> {
    const card = await requestChange(env, ana, `${line} -n shop`);
    faultOnce(
      env.cluster,
      ({ method, path }) => method !== "GET" && path.includes(name),
      { status: 500 },
      () => bot.kill(),
    );
    await approve(env, ben, card);
    await bot.gone();
    aheadMs += 40_000;
    await bot.start();
    return waitForCardText(env, card, ended);
  }

  assert.match(
    await crashDuring("helm install frail site", "/configmaps"),
    /Not confirmed. Revision 1 is pending-install/,
  );
  assert.match(await crashDuring("helm uninstall frail", "/secrets/frail-login"), /Revision 1 is uninstalling/);
  await requestAndComplete(env, ana, "helm uninstall frail -n shop");
  assert.deepEqual(
    env.cluster.objects.list("Secret", "shop").filter((one) => textAt(one, "metadata", "name").includes("frail")),
    [],
  );
  await bot.stop();
});
