// Tests the line that says on a card whether its change helped.
import assert from "node:assert/strict";
import { join } from "node:path";
import { describe, type TestContext, test } from "node:test";
import { fakePrometheus } from "../../demo/fakes/prometheus/fake.ts";
import { appRights } from "../../demo/gitops/seed.ts";
import { seedApps } from "../../demo/gitops/start.ts";
import type { Message } from "../../demo/slack/records.ts";
import type { RequestId } from "../../src/core/ids.ts";
import { textAt } from "../../src/core/json/json.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { temporaryStore } from "../store/samples.ts";
import { startAgentTestEnv } from "../support/agents.ts";
import { approve, cardOf, idOf, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { waitForMatch } from "../support/gitops-story.ts";
import { lineOf, pressLabel, waitForEphemeral, waitForPost } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { callTool, textOf } from "../support/mcp.ts";
import { longPause } from "../support/pause.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { startSampleControllers } from "../support/sample-controllers.ts";
import { serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, type BotEnv, ben, dev, finn, startTestEnv, type TestEnv } from "../support/test-env.ts";

const missing = "registry.acme.example/shop/search:v9";
const withWindow = (window: string) => (text: string) => `${oneApproval(text)}afterChange: { window: ${window} }\n`;

async function started(t: TestContext, config: (text: string) => string, clock?: JumpClock): Promise<TestEnv> {
  const testEnv = await startTestEnv(t, { config, imageTrouble: { [missing]: "missing" } });
  await testEnv.startBot({ pace: noRateLimit, ...(clock && { clock }) });
  return testEnv;
}

/** A third of checkout's requests fail until its Deployment is changed. */
async function withMetrics(t: TestContext, readers: string) {
  const metrics = { untilMs: null as number | null, isDown: false };
  const answer: typeof fakePrometheus.answer = (call) =>
    metrics.isDown
      ? { status: 503, body: "unavailable" }
      : fakePrometheus.answer({ ...call, trouble: { fromMs: 0, untilMs: metrics.untilMs } });
  const { url, ca } = await serveFake(t, { answer }, "nothing");
  const server = {
    url,
    caFile: writeTemporaryFile(t, "ca.pem", ca),
    allowPrivateNetwork: true,
    clusters: "production",
  };
  const rule = { name: "metrics", when: { actions: "read", system: "prometheus", groups: readers }, allow: true };
  const config = (text: string): string =>
    `${withWindow("3s")(text).replace("  rules:\n", `  rules:\n    - ${JSON.stringify(rule)}\n`)}prometheus: [${JSON.stringify(server)}]\n`;
  const clock = new JumpClock();
  const testEnv = await started(t, config, clock);
  const checkout = () => testEnv.cluster.objects.get({ kind: "Deployment", namespace: "shop", name: "checkout" });
  const generation = checkout()?.metadata.generation;
  // By the bot's clock, and at the write: on a busy machine, a window of seconds can be over before the test sees the card.
  testEnv.cluster.objects.onChange(() => {
    if (checkout()?.metadata.generation !== generation) metrics.untilMs ??= clock.now();
  });
  return { metrics, testEnv };
}

async function done(testEnv: BotEnv, command: string): Promise<Message> {
  const card = await requestChange(testEnv, ana, command);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  return card;
}

const cardSaying = (testEnv: BotEnv, { ts }: Message, says: RegExp): Promise<Message> =>
  testEnv.card((one) => one.ts === ts && says.test(lineOf(one)));

const filesUnder = ({ slack }: BotEnv, card: Message): readonly string[] =>
  slack.messages(card.channel).flatMap((one) => (one.threadTs === card.ts ? one.files : []));

async function stored(t: TestContext, { directory }: BotEnv, card: Message) {
  const store = await temporaryStore(t, { directory: join(directory, "data") });
  const request = await store.requests.get(idOf(card) as RequestId);
  const jobs = await store.jobs.listDue({ kinds: ["after-change"], by: Number.MAX_SAFE_INTEGER, limit: 10 });
  await store.close();
  return { request: request ?? assert.fail("not stored"), jobs };
}

describe("after a change", { concurrency: 3 }, () => {
  test("a rollback's card says how far the errors fell, with the plot, and its requester is told", async (t) => {
    const { testEnv } = await withMetrics(t, "engineers");
    const card = await requestChange(testEnv, ana, "rollback checkout because it crashes");
    const files = filesUnder(testEnv, card).length;
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    await cardSaying(testEnv, card, /Done and verified.*Errors fell from 31 % to 0\.\d+ %\./);
    await testEnv.slack.waitUntil(() => filesUnder(testEnv, card)[files], "the plot", 60_000);
    const told = await waitForPost(testEnv, "#general", /U0ANA0001 Better than before\. Roll back checkout/);
    await waitForEphemeral(testEnv, ana, /Errors fell from 31 %/, () =>
      pressLabel(testEnv, ana, told, "Show the figures"),
    );
    assert.deepEqual(testEnv.faults, []);
  });

  test("Guarantee (policy): A card shows the error rate after a change only if all of its readers may read metrics", async (t) => {
    const { testEnv } = await withMetrics(t, "platform");
    const card = await requestChange(testEnv, ana, "rollback checkout because it crashes");
    const files = filesUnder(testEnv, card).length;
    await approve(testEnv, ben, card);
    assert.doesNotMatch(lineOf(await cardSaying(testEnv, card, /Better than before\. Figures:/)), /31 %/);
    assert.match(await sendCommand(testEnv, finn, `request ${idOf(card)}`), /Errors fell from 31 %/);
    const other = await sendCommand(testEnv, dev, `request ${idOf(card)}`);
    assert.match(other, /Better than before/);
    assert.doesNotMatch(other, /31 %/);
    assert.equal(filesUnder(testEnv, card).length, files);
  });

  test("Guarantee (execution): Metrics that are missing after a change are reported as missing, and never as no change", async (t) => {
    const { metrics, testEnv } = await withMetrics(t, "engineers");
    metrics.isDown = true;
    const card = await done(testEnv, "restart shop/payments");
    await cardSaying(testEnv, card, /Not known whether it helped: Prometheus gave no metrics\./);
  });

  test("a rollout that hangs is called worse before it ends, its requester is told, and Undo asks for the undo", async (t) => {
    const testEnv = await started(t, withWindow("5s"));
    const card = await requestChange(testEnv, ana, `set image shop/search search=${missing}`);
    await approve(testEnv, ben, card);
    const worse = await cardSaying(testEnv, card, /Worse: pods can't pull their image.*Judged by the pods/);
    assert.match(lineOf(worse), /Stop watching/);
    const told = await waitForPost(testEnv, "#general", /U0ANA0001.*Worse: pods can't pull their image/);
    await pressLabel(testEnv, ana, told, "Undo");
    const undo = await testEnv.card(
      (one) => one.ts !== card.ts && /waits to be approved.*made things worse/.test(lineOf(one)),
    );
    await approve(testEnv, ben, undo);
    const after = await cardSaying(testEnv, card, /Worse: pods can't pull.*It was changed again since\./);
    assert.doesNotMatch(JSON.stringify(after.blocks), /"text":"Undo"/);
    assert.deepEqual(testEnv.faults, []);
  });

  test("Guarantee (execution): A later change by somebody else is not held against a change", async (t) => {
    // On a busy machine, a window of seconds can be over before the later change.
    const clock = new JumpClock();
    const testEnv = await started(t, oneApproval, clock);
    const card = await done(testEnv, "scale shop/search 3");
    // As after a slow watch, the bot sees the write in a later second than the one in which its pod is created.
    await testEnv.idle();
    clock.jump(2_000);
    const template = { spec: { containers: [{ name: "search", image: missing }] } };
    testEnv.cluster.objects.edit({ kind: "Deployment", namespace: "shop", name: "search" }, { spec: { template } });
    const judged = await cardSaying(testEnv, card, /Needs a look: pods can't pull/);
    assert.match(lineOf(judged), /Possible causes.*Deployment search in shop was changed/);
  });

  test("Guarantee (crashes): The check after a change ends with its verdict after a restart, and stores nothing before", async (t) => {
    const clock = new JumpClock();
    const testEnv = await started(t, oneApproval, clock);
    const card = await done(testEnv, "restart shop/payments");
    await testEnv.stopBot();
    const first = await stored(t, testEnv, card);
    assert.deepEqual(
      first.jobs.map(({ dueAt }) => dueAt - (first.request.endedAt ?? 0)),
      [10 * minuteMs],
    );
    await testEnv.startBot({ clock, pace: noRateLimit });
    const checks = () =>
      testEnv.cluster.requests().filter(({ path, query }) => path.endsWith("/pods") && query.has("labelSelector"))
        .length;
    const before = checks();
    // Only the ticks are hurried. Jumps would time out the reads of a busy machine, at last those of the final check.
    testEnv.cluster.failNext({ path: /deployments\/payments$/ }, { slowMs: 150 });
    for (; checks() === before; await longPause()) clock.expire(5_000);
    clock.jump(10 * minuteMs);
    await cardSaying(
      testEnv,
      card,
      /No change: \d of \d pods ready\. Judged by the pods, since there are no metrics\./,
    );
    await testEnv.stopBot();
    assert.equal((await stored(t, testEnv, card)).request.revision, first.request.revision + 1);
  });

  test("a sync is judged by the workloads that its app deploys", async (t) => {
    const testEnv = await startLinkedTestEnv(t, {
      config: withWindow("2s"),
      rbac: ["--watch-apps", "--kinds", "deployments.apps"],
    });
    const errors: unknown[] = [];
    const controllers = await startSampleControllers(
      testEnv.cluster,
      seedApps(testEnv.cluster, testEnv.directory),
      (error) => errors.push(error),
    );
    t.after(controllers.stop);
    for (const object of appRights("oidc:readers", ["get", "list"])) testEnv.cluster.objects.put(object);
    await testEnv.startBot({ pace: noRateLimit });
    const app = () =>
      JSON.stringify(testEnv.cluster.objects.get({ kind: "Application", namespace: "argocd", name: "website" }));
    await waitForMatch("website is in sync", app, /^(?=.*"Healthy")(?=.*"Synced")/s);
    const card = await done(testEnv, "rollback marketing/deployment/website");
    await cardSaying(testEnv, card, /No change\. Judged by the pods/);
    assert.match(await sendCommand(testEnv, ana, `request ${idOf(card)}`), /No change: \d of \d pods? ready/);
    assert.deepEqual(errors, []);
  });

  test("nothing is checked where it is switched off", async (t) => {
    const testEnv = await started(t, (text) => `${oneApproval(text)}afterChange: { enabled: false }\n`);
    const card = await done(testEnv, "restart shop/payments");
    await testEnv.stopBot();
    const { request, jobs } = await stored(t, testEnv, card);
    assert.deepEqual([request.afterChange, jobs], [undefined, []]);
  });

  test("an agent reads the verdict with its plan", async (t) => {
    const testEnv = await startAgentTestEnv(t, { config: (text) => `afterChange: { window: 1s }\n${text}` });
    const agent = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
    const proposed = await callTool(agent, "propose_change", { command: "scale shop/search 3", reason: "it is slow" });
    const id = textAt(proposed, "structuredContent", "plan_id");
    const card = await cardOf(testEnv, id);
    await approve(testEnv, ben, card);
    await approve(testEnv, finn, card);
    await cardSaying(testEnv, card, /No harm seen/);
    assert.match(textOf(await callTool(agent, "get_plan", { plan_id: id })), /No harm seen: 3 of 3 pods ready/);
  });
});
