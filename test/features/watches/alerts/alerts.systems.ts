// Tests the topic `alerts` with a rule of Debian's Prometheus, whose alerts go to Debian's Alertmanager.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pollMs } from "../../../../src/features/watches/topics/alerts/poller.ts";
import { until } from "../../../cluster/until.ts";
import { startAlertmanager } from "../../../integrations/alertmanager/server.ts";
import { startPrometheus } from "../../../integrations/prometheus/server.ts";
import { startShop } from "../../../integrations/prometheus/shop.ts";
import { approve } from "../../../support/chat.ts";
import { pressLabel } from "../../../support/incidents.ts";
import { ana, ben, finn, withStore } from "../../../support/test-env.ts";
import { startWatching, waitFor } from "../configured-watch.ts";

const rule = { alert: "QueueGrows", expr: "queue_length > 100", annotations: { summary: "{{ $value }} orders wait" } };
const rules = JSON.stringify({ groups: [{ name: "shop", rules: [rule] }] });
const pods = [
  ["shop", "cart-0"],
  ["shop", "cart-1"],
  ["shop", "search-0"],
  ["data", "cart-0"],
];

test("a real alert is posted with the plot of its own pods, is silenced from its message, and turns green", async (t) => {
  let length = 500;
  const shop = await startShop(t, () =>
    pods.map(([namespace, pod]) => `queue_length{namespace="${namespace}",pod="${pod}"} ${length}\n`).join(""),
  );
  const alertmanager = await startAlertmanager(t);
  const prometheus = await startPrometheus(t, { shop: [shop], rules, alertmanager: new URL(alertmanager).host });
  const listed = async (query = "") =>
    (await fetch(`${alertmanager}/api/v2/alerts?filter=alertname=QueueGrows${query}`)).json();
  await until({ what: "the rule fires", withinMs: 60_000 }, async () => (await listed()).length === 4 || undefined);
  const section = (url: string) => [{ url, allowPrivateNetwork: true }];
  const env = await startWatching(t, {
    watch: [{ namespace: "shop", topics: ["alerts"] }],
    incidents: { alerts: undefined },
    rules: [
      { name: "systems", when: { actions: "read", system: ["alertmanager", "prometheus"] }, allow: true },
      { name: "silences", when: { actions: "change", system: "alertmanager" }, allow: true },
    ],
    sections: { alertmanager: section(alertmanager), prometheus: section(prometheus) },
  });
  const shows = (text: RegExp) => waitFor(() => env.clock.expire(pollMs) ?? text.test(env.about("shop/cart").join()));
  const said = await env.says(/Alert QueueGrows in shop\/cart.*500 orders wait.*For pod cart-0, pod cart-1/);

  await pressLabel(env, ana, said, "Silence");
  const card = await env.card(({ text }) => /^Silence.*waits to be approved/.test(text));
  for (const user of [ben, finn]) await approve(env, user, card);
  await shows(/is silenced/);
  const others = (await listed("&silenced=false")).map(({ labels }) => `${labels.namespace}/${labels.pod}`);
  assert.deepEqual(others.sort(), ["data/cart-0", "shop/search-0"]);

  await env.stopBot();
  const notices = await withStore(env.directory, (store) => store.watchNotices.all());
  const { picture } = notices.find(({ title }) => title.endsWith("shop/cart")).message.attachments[0];
  assert.deepEqual(picture.series.map(({ name }) => /cart-\d/.exec(name)?.[0]).sort(), ["cart-0", "cart-1"]);
  assert.deepEqual(picture.bounds, [{ value: 100, says: "threshold" }]);

  length = 3;
  await env.start();
  await shows(/Over after .*Alert QueueGrows in shop\/cart/);
  assert.equal(env.about("Alert QueueGrows in shop/cart").length, 1);
});
