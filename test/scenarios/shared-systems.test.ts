// Tests external systems that serve two clusters, with and without a cluster label.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fakeAlertmanager } from "../../demo/fakes/alertmanager/fake.ts";
import { loadFake } from "../../demo/fakes/index.ts";
import { answerWith } from "../../demo/fakes/prometheus/fake.ts";
import { metricsOf } from "../../demo/fakes/prometheus/sample/metrics.ts";
import type { FakeSystem } from "../../demo/fakes/system/fake.ts";
import { grafana } from "../../src/integrations/grafana/index.ts";
import { loki } from "../../src/integrations/loki/index.ts";
import { tempo } from "../../src/integrations/tempo/index.ts";
import { runCli } from "../cli/capture.ts";
import { alertOn, lineOf, until, waitForPost } from "../support/incidents.ts";
import { serveFake } from "../support/serve-fake.ts";
import {
  answerOf,
  labelled,
  labelledStory,
  namedQueries,
  sharedAlerts,
  startTwoClusterTestEnv,
} from "../support/shared-systems.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, finn } from "../support/test-env.ts";

async function served(fake: Pick<FakeSystem<unknown>, "answer">) {
  const { url, ca } = await serveFake({ after }, fake, "nothing");
  return { url, allowPrivateNetwork: true, caFile: writeTemporaryFile({ after }, "ca.pem", ca) };
}

const inCluster = (cluster: string, metrics: ReturnType<typeof metricsOf>) =>
  metrics.map((one) => ({ ...one, labels: { ...one.labels, cluster } }));

const servers = {
  prometheus: await served({
    answer: answerWith((trouble) => [
      ...inCluster("staging", metricsOf(trouble)),
      ...inCluster("prod-eu-1", metricsOf({ fromMs: 0, untilMs: 1 })),
    ]),
  }),
  grafana: await served(await loadFake(grafana)),
  loki: await served(await loadFake(loki)),
  tempo: await served(await loadFake(tempo)),
};

async function sectionsWith(keys: object, alertmanagerKeys = keys) {
  const alerts = sharedAlerts.map((one) => ({ ...one, summary: "", minutes: 5, inhibitedBy: [] }));
  return {
    ...Object.fromEntries(Object.entries(servers).map(([name, server]) => [name, [{ ...server, ...keys }]])),
    prometheus: [{ ...servers.prometheus, ...keys, queries: namedQueries }],
    alertmanager: [{ ...(await served(fakeAlertmanager(alerts))), ...alertmanagerKeys }],
  };
}

const doctor = async (file: string) => (await runCli(["doctor", "--config", file], {})).out.replaceAll(/\s+/g, " ");

test("with a cluster label", async (t) => {
  const escalation = [{ namespaces: "shop", schedules: "secondary" }, { schedules: "primary" }];
  const testEnv = await startTwoClusterTestEnv(t, await sectionsWith(labelled), { escalation });
  const says = (text: string) => answerOf(testEnv, text);
  await labelledStory(t, testEnv);

  await t.test("only staging's diagnosis has staging's failing requests", async () => {
    assert.match(await says("diagnose staging:shop/checkout --why"), /of requests fail/);
    assert.doesNotMatch(await says("diagnose production:shop/checkout --why"), /of requests fail/);
  });

  await t.test("logs, traces and links are those of the cluster", async () => {
    assert.match(await says("search timeout production:shop/payments"), /^2 lines found in production:shop/);
    assert.match(await says("search timeout staging:shop/payments"), /^No lines found in staging:shop/);
    assert.match(await says("traces checkout -n shop --cluster production"), /2 failed.*Tempo \(production\)/);
    assert.match(await says("traces checkout -n shop --cluster staging"), /Tempo \(staging\) has no traces/);
    await says("dashboards production:shop/checkout");
    assert.match(JSON.stringify(testEnv.slack.ephemerals(ana).at(-1)), /var-cluster=prod-eu-1/);
  });

  await t.test("the webhook reads an alias as its cluster", async () => {
    await testEnv.fire([alertOn("checkout", { cluster: "prod-eu-1" })]);
    await waitForPost(testEnv, "#inc-1-checkout", /checkout is failing.*Roll back to 41.*var-cluster=prod-eu-1/);
    assert.match(await says("incident show inc-1"), /production:shop\/checkout/);
  });

  await t.test(
    "Guarantee (clusters): An alert from an unknown cluster opens an incident with no diagnosis, no plot and no relaxed rules",
    async () => {
      const generatorURL = "http://prometheus/graph?g0.expr=http_requests_total";
      const down = { alertname: "CheckoutDown" };
      await testEnv.fire([alertOn("checkout", down, { generatorURL }), alertOn("checkout", { cluster: "edge-7" })]);
      const room = "#inc-2-checkout";
      await waitForPost(
        testEnv,
        room,
        /no diagnosis: the cluster of alert CheckoutDown is unknown.*clusterLabel.*CLUSTER:shop\/checkout/,
      );
      await waitForPost(testEnv, room, /Alert CheckoutDown.*Since/);
      await waitForPost(testEnv, "#inc-3-checkout", /cluster="edge-7".*clusterAliases/);
      await until(testEnv, () => testEnv.slack.channel(room).members.includes(finn));
      assert.doesNotMatch(testEnv.slack.messages(room).map(lineOf).join(), /staging|production|Roll back|metrics\.png/);
      await testEnv.fire([alertOn("checkout", { pod: "checkout-1" })]);
      assert.match(await says("incident show inc-2"), /2 of 2 firing/);
      await says("incident service inc-2 production:shop/checkout");
      await waitForPost(testEnv, room, /checkout is failing.*var-cluster=prod-eu-1/);
      assert.match(
        await says("incident show inc-2"),
        /is a proposal/,
        "the alert gives no powers over a named cluster",
      );
    },
  );

  await t.test("doctor has nothing against the labels, except that staging has no logs and no traces", async () => {
    const said = await doctor(testEnv.configFile);
    assert.doesNotMatch(said, /clusterLabel/);
    assert.deepEqual(said.match(/\w+: Its label cluster has no value for \w+/g)?.sort(), [
      "Loki: Its label cluster has no value for staging",
      "Tempo: Its label cluster has no value for staging",
    ]);
    assert.equal(said.match(/clusterAliases/g)?.length, 2);
  });
});

test("without a cluster label", async (t) => {
  const testEnv = await startTwoClusterTestEnv(t, await sectionsWith({}, { clusters: "production" }));
  const says = (text: string) => answerOf(testEnv, text);
  const mixes = /may mix data of staging and production/;

  await t.test(
    "Guarantee (clusters): Data that may come from several clusters is never labelled as one cluster's",
    async () => {
      assert.match(await says("metrics errors production:shop/checkout"), /failed requests \(staging and production\)/);
      assert.match(
        await says("search timeout production:shop/payments"),
        /found in shop\/\S*payments of staging and production/,
      );
      for (const text of ["metrics up", "targets", "rules", "traces checkout", "dashboards shop --cluster production"])
        assert.match(await says(text), mixes, text);
      const diagnosis = await says("diagnose production:shop/checkout --why");
      assert.match(diagnosis, /Prometheus is not used: it may mix/);
      assert.doesNotMatch(diagnosis, /of requests fail/);
      assert.match(
        await doctor(testEnv.configFile),
        /Prometheus.{0,40}may hold data of staging, production.*Set clusterLabel/,
      );
    },
  );

  await t.test("an alert is of the cluster that it names, and else of the only possible one", async () => {
    const cart = await says("diagnose production:shop/cart --why");
    assert.match(cart, /Alert CartOfNobody fires/);
    assert.doesNotMatch(cart, /CartErrors|CartOfStrangers fires/);
    await testEnv.fire([alertOn("checkout"), alertOn("cart", { cluster: "staging" })]);
    await waitForPost(testEnv, "#inc-1-checkout", /inc-1 · production:shop\/checkout/);
    assert.match(await says("incident show inc-2"), /staging:shop\/cart/);
  });
});
