// Sets up one Prometheus and one Alertmanager for two clusters.
// Only staging's checkout fails. Both systems call production prod-eu-1.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { stringify } from "yaml";
import { approve, messageText, oneApproval, requestChange, sendCommand, waitForCardText } from "./chat.ts";
import { startIncidentTestEnv, withIncidents } from "./incidents.ts";
import { ana, ben, type Teardown } from "./test-env.ts";

const alert = (alertname: string, service: string, cluster?: string) => ({
  labels: { alertname, service, namespace: "shop", severity: "critical", ...(cluster && { cluster }) },
});

export const sharedAlerts = [
  alert("CartErrors", "cart", "staging"),
  alert("PaymentsSlow", "payments", "prod-eu-1"),
  alert("PaymentsSlow", "payments", "staging"),
  alert("CartOfNobody", "cart"),
  alert("CartOfStrangers", "cart", "edge-7"),
];

export const labelled = { clusterLabel: "cluster", clusterAliases: { "prod-eu-1": "production" } };

const system = ["prometheus", "alertmanager", "grafana", "loki", "tempo"];
const rules = [
  { name: "systems", when: { system, actions: "read" }, allow: true },
  {
    name: "silences",
    when: { system, actions: "change" },
    approvals: { count: 1, from: ["payments-leads", "platform"] },
  },
];

/** The sample cluster under two names, of which staging is the default. */
export function startTwoClusterTestEnv(t: Teardown, sections: object, incidents: object = {}) {
  const withStaging = (text: string): string => {
    const [, kubeconfig] = /kubeconfig: (.*)/.exec(text) ?? [];
    const staging = `  - { name: staging, environment: staging, kubeconfig: ${kubeconfig}, context: production, default: true }`;
    return text.replace(/ +default: true.*\n/, "").replace("\nclusters:\n", `\nclusters:\n${staging}\n`);
  };
  return startIncidentTestEnv(t, {
    config: (text) => withIncidents(incidents, rules)(withStaging(oneApproval(text))) + stringify(sections),
  });
}

type SharedEnv = Awaited<ReturnType<typeof startTwoClusterTestEnv>>;

export const answerOf = async (testEnv: SharedEnv, text: string): Promise<string> =>
  (await sendCommand(testEnv, ana, text)).replaceAll(/\s+/g, " ");

export const namedQueries = { failures: 'sum(rate(http_requests_total{pod=~"$pods",code=~"5.."}[5m])) or vector(0)' };

/** Both servers have `labelled`, and Prometheus has `namedQueries`. */
export async function labelledStory(t: TestContext, testEnv: SharedEnv): Promise<void> {
  const says = (text: string) => answerOf(testEnv, text);
  const valueIn = async (text: string): Promise<number> => {
    // A Prometheus that has just started covers less than the period, and the answer begins with that.
    const answer = (await says(text)).replace(/^This covers only .*? for it\. /, "");
    assert.match(answer, /^[\d.]+/);
    return Number.parseFloat(answer);
  };

  await t.test("Guarantee (clusters): A cluster's metrics include no series from another cluster", async () => {
    assert.ok((await valueIn("metrics errors staging:shop/checkout --since 5m")) > 10);
    assert.ok((await valueIn("metrics errors production:shop/checkout --since 5m")) < 2);
    assert.match(await says("metrics memory production:shop/checkout --since 5m"), /fullest pod \(production\)/);
    const failures = (cluster: string) => valueIn(`metrics failures ${cluster}:shop/checkout --since 5m`);
    assert.ok((await failures("staging")) > 10 * (await failures("production")));
    const typed = await says("metrics sum by (cluster) (http_requests_total) --cluster production");
    assert.match(typed, /\(production\).*cluster=prod-eu-1/);
    assert.doesNotMatch(typed, /staging/);
    const own = await says('metrics sum by (cluster) (http_requests_total{cluster!=""}) --cluster production');
    assert.match(own, /^2 series/);
    assert.doesNotMatch(own, /\(production\)/);
  });

  await t.test(
    "Guarantee (clusters): A diagnosis never uses an alert from another or an unknown cluster as evidence",
    async () => {
      const cart = await says("diagnose production:shop/cart --why");
      assert.match(cart, /cart shows nothing wrong, but not all was read/);
      assert.doesNotMatch(cart, /CartErrors/);
      assert.match(cart, /CartOfNobody is left out: its cluster is unknown\. It has no label cluster/);
      assert.match(cart, /CartOfStrangers is left out.*cluster="edge-7".*clusterAliases/);
      assert.match(await says("diagnose staging:shop/cart --why"), /Alert CartErrors fires/);
      assert.match(await says("diagnose production:shop/payments --why"), /Alert PaymentsSlow fires/);
    },
  );

  await t.test("alerts lists those of the cluster and of unknown ones, and counts the others", async () => {
    const listed = await says("alerts namespace=shop --cluster production");
    assert.match(listed, /3 alerts are firing on Alertmanager \(production\)/);
    assert.match(listed, /payments in shop on production/);
    assert.match(listed, /cart in shop on an unknown cluster/);
    assert.match(listed, /Not shown: 2 firing on staging\. To see them: \/ops alerts --cluster staging/);
    assert.equal(listed.match(/Declare an incident/g)?.length, 1);
    assert.match(await says("alerts cluster=staging --cluster production"), /2 alerts are firing on Alertmanager /);
  });

  await t.test("Guarantee (clusters): A silence in one cluster hides no alert from another cluster", async () => {
    const card = await requestChange(
      testEnv,
      ana,
      "silence service=payments for 1h --cluster production because it is known",
    );
    assert.match(
      messageText(card),
      /It hides 1 alert that was firing: PaymentsSlow \(payments in shop on production\)/,
    );
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    assert.match(await says("silences"), /cluster=~"prod-eu-1\|production", service="payments"/);
    assert.match(await says("alerts service=payments --cluster production"), /No alert is firing.*1 is silenced/);
    assert.match(await says("alerts service=payments --cluster staging"), /1 alert is firing/);
  });
}
