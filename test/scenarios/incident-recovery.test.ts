// Tests that an incident notices its recovery and a relapse, from metrics or from pods, and quotes present figures.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { answerWith } from "../../demo/fakes/prometheus/fake.ts";
import { dayMs, minuteMs } from "../../src/core/time/duration.ts";
import { sendCommand } from "../support/chat.ts";
import {
  declareIncident,
  lineOf,
  pressLabel,
  startIncidentTestEnv,
  until,
  waitForPost,
  withIncidents,
} from "../support/incidents.ts";
import { longPause } from "../support/pause.ts";
import { jumpWhenIdle } from "../support/runbooks.ts";
import { serveFake } from "../support/serve-fake.ts";
import { slackClock } from "../support/slack-clock.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana } from "../support/test-env.ts";

/** The share of payments' requests that fail, from each time on. null: Prometheus has no data. */
const shares: [fromMs: number, share: number | null][] = [
  [0, 0.002],
  [Date.now() - 20 * minuteMs, 0.31],
];
const shareAt = (second: number): number => shares.findLast(([fromMs]) => fromMs <= second * 1_000)?.[1] ?? Number.NaN;
const labels = { __name__: "http_requests_total", namespace: "shop", pod: "payments-5f7d8c6b9c-tz6vn" };
const answer = answerWith(() => [
  { labels: { ...labels, code: "200" }, valueAt: (second) => 40 * (1 - shareAt(second)) },
  { labels: { ...labels, code: "500" }, valueAt: (second) => 40 * shareAt(second) },
]);
/** Each look begins with this call. */
let looks = 0;
const counting: typeof answer = (call) => {
  if (call.path === "/api/v1/label/__name__/values") looks += 1;
  return answer(call);
};
const api = await serveFake({ after }, { answer: counting }, "nothing");
const caFile = writeTemporaryFile({ after }, "ca.pem", api.ca);
const rules = [{ name: "metrics", when: { system: "prometheus", groups: "platform" }, allow: true }];
const server = `prometheus:\n  - { url: "${api.url}", allowPrivateNetwork: true, caFile: "${caFile}" }\n`;
// Slack's time moves with the bot's, which looks there for a message whose answer a jump has cut off.
let now = Date.now;
const testEnv = await startIncidentTestEnv(
  { after },
  { config: (text) => withIncidents({}, rules)(text) + server, slack: { clock: { ...slackClock, now: () => now() } } },
);
const { slack, clock, cluster } = testEnv;
now = () => clock.now();

const posts = (channel: string, says: RegExp) => slack.messages(channel).filter((one) => says.test(lineOf(one)));

/** Moves the clock by a minute, and by more only if the bot was in the middle of a look. */
async function nextLook(): Promise<void> {
  const before = looks;
  for (let waits = 0; looks === before; waits += 1) {
    assert.ok(waits < 1_000, "the bot looks no more");
    if (waits % 10 === 0) await jumpWhenIdle(testEnv, clock, () => minuteMs);
    await longPause();
  }
}

/** Lets minutes pass until the channel says so. */
async function laterPost(channel: string, says: RegExp) {
  for (let look = 0; look < 40 && posts(channel, says).length === 0; look += 1) await nextLook();
  return waitForPost(testEnv, channel, says);
}

async function draftOf(id: string): Promise<string> {
  await slack.as(ana).command("#general", "/ops", `incident update ${id}`);
  return JSON.stringify(await slack.waitForModal(ana));
}

test("Guarantee (incidents): The recovery of a private incident is told only in its channel", async () => {
  // Prometheus knows nothing of checkout, so its pods decide.
  const { id, room } = await declareIncident(testEnv, "checkout is failing --private");
  await laterPost(room, /Impact:\W+\d of \d pods are ready \(CrashLoopBackOff\)/);
  const where = { kind: "Deployment", namespace: "shop", name: "checkout" };
  const { status: _, ...broken } = cluster.objects.get(where);
  cluster.objects.put(JSON.parse(JSON.stringify(broken).replace(/checkout:[\w.-]+/, "checkout:fixed")), "kubectl");
  await laterPost(room, /pods are ready again.*Judged by the pods.*Mark as mitigated/);
  for (const channel of ["#general", "#payments", "#platform-approvals", "#countersign-audit"])
    assert.deepEqual(posts(channel, /ready again|checkout is failing/), [], channel);
  await slack.as(ana).command(room, "/ops", `incident resolve ${id}`);
  await waitForPost(testEnv, room, /Report of/);
});

test("errors that end without the bot", async (t) => {
  const { id, room } = await declareIncident(testEnv, "payments is failing");
  await waitForPost(testEnv, room, /Impact:\W+31 % of requests fail/);

  await t.test("the summary and the draft follow the figure, and name the peak as past", async () => {
    shares.push([clock.now(), 0.12]);
    const figures = /Impact:\W+12 % of requests fail\. At the peak, 31 % of requests failed/;
    await laterPost(room, figures);
    assert.match(await draftOf(id), figures);
    await slack.as(ana).submit({ news: "We are working on it." });
    await waitForPost(testEnv, "#payments", /We are working on it/);
    while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
  });

  await t.test("Guarantee (incidents): Missing data is never announced as a recovery", async () => {
    shares.push([clock.now(), null]);
    await laterPost(room, /There are no present figures\. At the peak, 31 %/);
    for (const _ of [1, 2, 3]) await nextLook();
    assert.deepEqual(posts(room, /down to|again|recovered/), []);
  });

  await t.test("Guarantee (incidents): A recovery is announced once, and only a person changes the state", async () => {
    shares.push([clock.now(), 0.002]);
    const said = await laterPost(room, /Errors are down to 0\.2 %.*At the peak, 31 %.*Mark as mitigated/);
    await until(testEnv, () => slack.messages(room).some(({ ts, files }) => ts >= said.ts && files.length > 0));
    await testEnv.stopBot();
    await testEnv.start();
    for (const _ of [1, 2, 3]) await nextLook();
    assert.equal(posts(room, /^Errors are down to/).length, 1);
    await waitForPost(testEnv, room, /\(looks recovered\).*Impact:\W+Errors are down to 0\.2 %/);
    assert.match(await draftOf(id), /It looks recovered.*Errors are down to 0\.2 %\. At the peak, 31 %/);
    await slack.as(ana).closeModal();
    assert.deepEqual(posts(room, /\(mitigated\)/), []);
    await pressLabel(testEnv, ana, said, "Mark as mitigated");
    await waitForPost(testEnv, room, /marked it as mitigated/);
  });

  await t.test("a relapse is said, and so is the next recovery", async () => {
    shares.push([clock.now(), 0.5]);
    await laterPost(room, /The trouble is back\. 50 % of requests fail.*Reopen/);
    assert.match(await sendCommand(testEnv, ana, `incident show ${id}`), /\(mitigated\)/);
    shares.push([clock.now(), 0.003]);
    await laterPost(room, /Errors are down to 0\.3 %.*At the peak, 50 %.*Resolve/);
  });

  await t.test("the end reaches those who got an update, and nothing is read afterwards", async () => {
    await sendCommand(testEnv, ana, `incident resolve ${id}`);
    await waitForPost(testEnv, room, /Report of inc-2.*back to normal/);
    await waitForPost(testEnv, room, /Earlier impact:\W+At the peak, 50 % of requests failed/);
    assert.deepEqual(posts(room, /Likely cause:\W+31 %/), []);
    await waitForPost(testEnv, "#payments", /\(resolved\)/);
    assert.match(lineOf(slack.messages("#payments").at(-1)), /It is resolved after/);
    const before = looks;
    await jumpWhenIdle(testEnv, clock, () => 4 * dayMs);
    await until(testEnv, () => slack.channel(room).archived);
    assert.equal(looks, before);
  });
});
