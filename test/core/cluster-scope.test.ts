// Tests which cluster an alert belongs to, and which matchers a silence gets.
import assert from "node:assert/strict";
import { test } from "node:test";
import { clusterOfLabels, narrowToCluster } from "../../src/core/config/cluster-scope.ts";
import { buildClusterScope, type ClusterSettings, webhookSenders } from "../../src/core/config/covered-clusters.ts";
import { narrowMatchers, targetsOtherClusters, widenMatchers } from "../../src/integrations/alertmanager/clusters.ts";
import type { Matcher } from "../../src/integrations/alertmanager/matchers.ts";
import { matchersText } from "../../src/integrations/alertmanager/silence-data.ts";

const known = ["staging", "production"];
const production = { clusters: ["production"] };
const unknown = (value: string, label = "cluster") => ({ label, value });
const alias = (cluster: string) => ({ clusterAliases: { eu: cluster } });

type Case = readonly [
  webhook: ClusterSettings,
  alertmanagers: readonly ClusterSettings[],
  Record<string, string>,
  unknown,
];

const cases: readonly Case[] = [
  [{}, [], {}, unknown("")],
  [{}, [production], {}, "production"],
  [{}, [production], { cluster: "" }, "production"],
  [{}, [production, { clusters: ["staging"] }], {}, unknown("")],
  [{}, [production, {}], {}, unknown("")],
  [production, [{}], {}, "production"],
  [{ clusters: known }, [production], {}, unknown("")],
  [{}, [production], { cluster: "staging" }, "staging"],
  [{}, [production], { cluster: "eu" }, unknown("eu")],
  [{}, [production], { cluster: "constructor" }, unknown("constructor")],
  [alias("production"), [{}], { cluster: "eu" }, "production"],
  [{}, [{}, alias("production")], { cluster: "eu" }, "production"],
  [{}, [alias("staging"), alias("production")], { cluster: "eu" }, unknown("eu")],
  [{}, [{ clusterAliases: { production: "staging" } }], { cluster: "production" }, "staging"],
  [{}, [{ clusterLabel: "k8s" }], { k8s: "staging", cluster: "orders-db" }, "staging"],
  [{}, [{ clusterLabel: "k8s" }], {}, unknown("", "k8s")],
  [{}, [{ ...production, clusterLabel: "k8s" }], { cluster: "orders-db" }, "production"],
  [{}, [{ ...production, clusterLabel: "k8s" }], { cluster: "staging" }, "staging"],
  [{ clusterLabel: "k8s" }, [production], { cluster: "orders-db" }, "production"],
];

test("Guarantee (clusters): An alert is assigned to the cluster that it names or to the only possible one, never to the default cluster", () => {
  for (const [own, servers, labels, expected] of cases) {
    const senders = webhookSenders(
      own,
      servers.map((one) => buildClusterScope(one, known)),
      known,
    );
    assert.deepEqual(clusterOfLabels(senders, labels), expected, JSON.stringify([own, servers, labels]));
  }
  assert.equal(clusterOfLabels(webhookSenders({}, [], ["only"]), {}), "only");
});

test("a silence gets a cluster matcher where a label is configured, unless it has its own", () => {
  const typed: readonly Matcher[] = [{ name: "app", how: "=", value: "a" }];
  const view = (settings: ClusterSettings) => narrowToCluster(buildClusterScope(settings, known), "production");
  const labelled = view({ clusterLabel: "k8s" });
  assert.equal(matchersText(narrowMatchers(view({}), typed)), 'app="a"');
  assert.equal(matchersText(narrowMatchers(labelled, typed)), 'app="a", k8s="production"');
  assert.equal(matchersText(narrowMatchers(labelled, widenMatchers(labelled, typed))), 'app="a", k8s=~".*"');
  const alone = view({ ...production, ...alias("production") });
  assert.equal(matchersText(narrowMatchers(alone, typed)), 'app="a", cluster=~"eu|production|"');
  const isElsewhere = (matchers: readonly Matcher[]) => targetsOtherClusters(labelled.scope, matchers, "staging");
  assert.deepEqual([typed, narrowMatchers(labelled, typed), widenMatchers(labelled, typed)].map(isElsewhere), [
    false,
    true,
    false,
  ]);
});
