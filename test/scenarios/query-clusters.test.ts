// Tests query clusters from Slack: the queue, resizing with its cost and rules, killing a query, and a schedule.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { queryWorkers, seedQueryCluster } from "../../demo/cluster/seed/query-cluster.ts";
import { fakeQueryEngine } from "../../demo/fakes/query-engine/fake.ts";
import { numberAt } from "../../src/core/json/json.ts";
import {
  approve,
  idOf,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  accountUser,
  grantAccountRights,
  jumpWhenIdle,
  noRateLimit,
  waitForRunText,
  withRunbooks,
} from "../support/runbooks.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, dev, eve, writesOf } from "../support/test-env.ts";
import { startTlsApi } from "../support/tls-api.ts";

const engine = fakeQueryEngine();
let isDown = false;
const api = await startTlsApi((call) => {
  const trouble = { fromMs: 0, untilMs: 0, queryWorkers: queryWorkers(testEnv.cluster.objects) };
  return isDown ? { status: 503, text: "" } : engine.answer({ ...call, trouble });
});
after(() => api.stop());

const inEngine = { system: "query-engine", groups: "platform" };
const rules = [
  { name: "read-engine", when: { actions: "read", ...inEngine }, allow: true },
  {
    name: "change-engine",
    when: { actions: "change", ...inEngine },
    approvals: { count: 1, from: ["payments-leads", "platform"] },
  },
  { name: "small", when: { verbs: "scale" }, allow: true, limits: { replicas: 12 } },
  { name: "not-seven", when: { verbs: "scale", args: { replicas: "7" } }, deny: "Not seven." },
  { name: "closed", when: { verbs: "resize", names: "search" }, deny: "Only scale is known here." },
  { name: "hidden", when: { actions: "read", groups: "security", namespaces: "data" }, deny: "Not for you." },
];
const server = {
  url: api.url,
  caFile: writeTemporaryFile({ after }, "ca.pem", api.ca),
  allowPrivateNetwork: true,
  clusters: "production",
  workers: "data/statefulset/query-cluster",
};
const sections = `query-engine: [${JSON.stringify(server)}]\nprices: { currency: EUR, cpuHour: 0.04, memoryGiBHour: 0.01 }\n`;
const testEnv = await sharedTestEnv({ config: (text) => withRunbooks({}, rules)(text) + sections });
const { objects } = testEnv.cluster;
seedQueryCluster(objects);
grantAccountRights(testEnv);
const role = objects.get({ kind: "ClusterRole", name: `runbooks-${accountUser}` });
const scales = { apiGroups: ["apps"], resources: ["statefulsets", "statefulsets/scale"], verbs: ["patch"] };
objects.put({ ...role, rules: [...role.rules, scales] });

const hourMs = 3_600_000;
const clock = new JumpClock();
const until = (hour) => (hour * hourMs - (clock.now() % (24 * hourMs)) + 24 * hourMs) % (24 * hourMs);
clock.jump(until(12));
await testEnv.slack.waitUntil(() => queryWorkers(objects) === 2 || undefined, "two workers", 60_000);
await testEnv.startBot({ clock, pace: noRateLimit });

const size = () =>
  numberAt(objects.get({ kind: "StatefulSet", namespace: "data", name: "query-cluster" }), 0, "spec", "replicas");
const slowest = "20260105_013000_00001_k7m2q";

test("Guarantee (policy): A person sees a query engine's queries or load only if a rule names that engine", async () => {
  assert.doesNotMatch(await sendCommand(testEnv, dev, "queries"), /SELECT|running/);
  const said = await sendCommand(testEnv, dev, "query clusters");
  assert.match(said, /has 2 workers.*no rule lets dev read the system query-engine/s);
  assert.doesNotMatch(said, /Queued/);
  assert.doesNotMatch(await sendCommand(testEnv, dev, "resize query-cluster to 1 --dry-run"), /\d queries/);
  assert.match(await sendCommand(testEnv, eve, "query clusters"), /Not for you/);
});

test("queries: the slowest and the longest queued come first, without their values", async () => {
  const said = await sendCommand(testEnv, ana, "queries");
  assert.match(
    said,
    /4 running, 8 queued.*dev.* running for \d+[mh].*o\.email = \?.*etl.*dashboards.* queued for \d+m/s,
  );
  assert.doesNotMatch(said, /kim|4111|2026-01/i);
  assert.match(await sendCommand(testEnv, ana, "queries --over 40m"), /1 running, 0 queued.*Not counted: 11/s);
  assert.match(await sendCommand(testEnv, ana, "queries --user ETL"), /1 running, 0 queued.*INSERT/s);
});

test("Guarantee (policy): Rules and limits on “scale” also apply to “resize”", async () => {
  assert.match(await sendCommand(testEnv, ana, "resize query-cluster to 7"), /Not seven/);
  assert.match(await sendCommand(testEnv, ana, "resize query-cluster to 13"), /small.*12|12.*small/s);
  assert.match(await sendCommand(testEnv, ana, 'schedule "resize query-cluster to 7" daily at 01:30'), /Not seven/);
  assert.match(
    await sendCommand(testEnv, ana, 'schedule "resize query-cluster to 13" daily at 01:30'),
    /small allows at most 12/,
  );
  assert.equal(size(), 2);
});

test("a cluster that is too small offers its resize, the card says the cost, and the queue drains", async () => {
  const said = await sendCommand(testEnv, ana, "query clusters");
  assert.match(said, /query-cluster is too small.*2 of 2 ready.*Running: 4, using 1.5 GiB.*Queued: 8, the oldest for/s);
  const [, button = ""] = /"value":"(resize [^"]+)"/.exec(JSON.stringify(testEnv.slack.ephemerals(ana).at(-1))) ?? [];
  assert.equal(button, "resize production:data/statefulset/query-cluster to 6");
  const card = await requestChange(testEnv, ana, button);
  assert.match(messageText(card), /Cost per hour: 0.04 EUR → 0.12 EUR\nPer month \(730 hours\): 29.20 EUR → 87.60 EUR/);
  assert.match(messageText(card), /pods × \(0.25 cores × 0.04 \+ 1 GiB × 0.01\) EUR per hour/);
  assert.equal(size(), 2);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.match(
    await sendCommand(testEnv, ana, "query clusters query-cluster"),
    /keeps up.*6 of 6 ready.*Queued: none/s,
  );
});

test("Guarantee (approvals): A query is killed only after approval, and its text never appears on the card", async () => {
  const kills = () => api.calls.filter(({ method }) => method === "PUT");
  const card = await requestChange(testEnv, ana, `kill query ${slowest} because it blocks`);
  assert.doesNotMatch(messageText(card), /lake\.shop/);
  assert.equal(kills().length, 0);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(kills().length, 1);
  assert.match(String(kills()[0]?.body), new RegExp(`^ana killed it through Countersign \\(${idOf(card)}\\)$`));
  assert.match(await sendCommand(testEnv, ana, `kill query ${slowest}`), /has already been killed/);
  assert.match(await sendCommand(testEnv, ana, "kill query 20200101_000000_00000_aaaaa"), /Trino knows no query/);
  assert.match(await sendCommand(testEnv, ana, "kill query ../info"), /is not the id of a query/);
});

test("shrinking warns of the running queries, and keeps its approval when they have ended", async () => {
  const card = await requestChange(testEnv, ana, "resize query-cluster to 3");
  assert.match(messageText(card), /This can end the 11 queries running now/);
  for (const query of engine.queries) query.end ??= { at: Date.now(), how: "FINISHED" };
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(size(), 3);
});

test("while the engine is down, size and resize work, and a line says so", async (t) => {
  isDown = true;
  t.after(() => {
    isDown = false;
  });
  const line = /Load and queue are unknown. Query engine cannot be asked: it answered 503/;
  assert.match(await sendCommand(testEnv, ana, "query clusters"), line);
  const said = await requestAndComplete(testEnv, ana, "resize query-cluster to 2");
  assert.match(said, line);
  assert.match(said, /This can end running queries/);
  assert.equal(size(), 2);
});

test("resize takes any workload, and query clusters names one that has no engine", async () => {
  assert.match(
    await sendCommand(testEnv, ana, "resize data/etl to 4 --dry-run"),
    /from 2 to 4 replicas.*Cost per hour/s,
  );
  assert.match(
    await sendCommand(testEnv, ana, "query clusters data/etl"),
    /is not configured as the workers of a query engine/,
  );
  assert.match(await sendCommand(testEnv, ana, "query clusters shop"), /No query cluster is configured in shop/);
});

test("in a schedule, resize of another workload is still scale", async () => {
  assert.match(await sendCommand(testEnv, ana, "resize search to 4"), /Only scale is known here/);
  assert.match(
    messageText(await requestChange(testEnv, ana, 'schedule "resize search to 4" daily at 01:30')),
    /1\. scale: /,
  );
});

test("a schedule resizes at night and goes back, but asks first if somebody has resized meanwhile", async () => {
  const card = await requestChange(
    testEnv,
    ana,
    'schedule "resize query-cluster to 12" daily at 01:30 UTC until 06:00',
  );
  assert.match(
    messageText(card),
    /Cost per hour: 0.04 EUR → 0.24 EUR.*Resize back to 2, which can end running queries/s,
  );
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  const id = idOf(card);
  await jumpWhenIdle(testEnv, clock, () => until(1.5));
  await waitForRunText(testEnv, `${id}-1`, /Step 2:/);
  assert.equal(size(), 12);
  assert.equal(writesOf(testEnv.cluster).at(-1)?.impersonated?.user, accountUser);
  await jumpWhenIdle(testEnv, clock, () => until(6));
  await waitForRunText(testEnv, `${id}-1`, /is done/);
  assert.equal(size(), 2);

  await jumpWhenIdle(testEnv, clock, () => until(1.5));
  await waitForRunText(testEnv, `${id}-2`, /Step 2:/);
  await requestAndComplete(testEnv, ana, "resize query-cluster to 9");
  await jumpWhenIdle(testEnv, clock, () => until(6));
  await waitForRunText(testEnv, `${id}-2`, /Somebody has changed its replicas/);
  assert.equal(size(), 9);
});
