// Tests Debian's Prometheus and Alertmanager with data from two clusters, distinguished by a label.
import assert from "node:assert/strict";
import { test } from "node:test";
import { longPause } from "../../support/pause.ts";
import {
  labelled,
  labelledStory,
  namedQueries,
  sharedAlerts,
  startTwoClusterTestEnv,
} from "../../support/shared-systems.ts";
import { startAlertmanager } from "../alertmanager/server.ts";
import { narrowedQueries } from "./queries.ts";
import { startPrometheus } from "./server.ts";
import { startShop } from "./shop.ts";

const withinMs = 60_000;

function metrics(looks: number): string {
  const of = (cluster: string, failing: number): string => {
    const pod = `cluster="${cluster}",namespace="shop",pod="checkout-6d5f9c7b8d-x2x4q"`;
    return `http_requests_total{${pod},code="200"} ${looks * 30}
http_requests_total{${pod},code="500"} ${looks * failing}
container_memory_working_set_bytes{${pod},container="checkout",image="checkout"} 1000
`;
  };
  return of("staging", 10) + of("prod-eu-1", 0);
}

test("a shared Prometheus and a shared Alertmanager", async (t) => {
  const [prometheus, alertmanager] = await Promise.all([
    startPrometheus(t, { shop: [await startShop(t, metrics)] }),
    startAlertmanager(t),
  ]);
  const headers = { "content-type": "application/json" };
  await fetch(`${alertmanager}/api/v2/alerts`, { method: "POST", headers, body: JSON.stringify(sharedAlerts) });
  const query = (text: string) => fetch(`${prometheus}/api/v1/query?${new URLSearchParams({ query: text })}`);
  const until = Date.now() + withinMs;
  while (!(await (await query("rate(http_requests_total[5m] offset 2s)")).text()).includes("staging")) {
    if (Date.now() > until) assert.fail("Prometheus has no samples");
    await longPause();
  }

  await t.test("Prometheus reads each narrowed query", async () => {
    for (const [, narrowed] of narrowedQueries) {
      const answer = await query(narrowed);
      assert.equal(answer.status, 200, `${narrowed}: ${await answer.text()}`);
    }
  });

  const server = { allowPrivateNetwork: true, ...labelled };
  const testEnv = await startTwoClusterTestEnv(t, {
    prometheus: [{ ...server, url: prometheus, queries: namedQueries }],
    alertmanager: [{ ...server, url: alertmanager }],
  });
  await labelledStory(t, testEnv);
});
