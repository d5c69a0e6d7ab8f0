// Tests `rightsize` in the whole demo: from Slack to a request, under the policy and people's rights, and for agents.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { stringify } from "yaml";
import { loadFake } from "../../demo/fakes/index.ts";
import { answerWith } from "../../demo/fakes/prometheus/fake.ts";
import { containerSeries } from "../../demo/fakes/prometheus/sample/containers.ts";
import { metricsOf } from "../../demo/fakes/prometheus/sample/metrics.ts";
import { prometheus } from "../../src/integrations/prometheus/index.ts";
import { pod, workload } from "../commands/rightsize/cases.ts";
import { messageText, sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { callTool, textOf } from "../support/mcp.ts";
import { grantAccountRights, startApprovedRun, waitForRunText, withRunbooks } from "../support/runbooks.ts";
import { serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { actionIdOf, ana, ben, chloe, dev, slackViolationsOf, startTestEnv, writesOf } from "../support/test-env.ts";
import { sharedWholeDemo } from "../support/whole-demo.ts";

const reads = { name: "metrics", when: { actions: "read", system: "prometheus", groups: "engineers" }, allow: true };
const demo = await sharedWholeDemo((config) => {
  const policy = config.policy as { rules: object[] };
  return { ...config, policy: { ...policy, rules: [reads, ...policy.rules] } };
});

const { url, ca } = await serveFake({ after }, await loadFake(prometheus), "nothing");
const caFile = writeTemporaryFile({ after }, "ca.pem", ca);
const section = stringify({ prometheus: [{ url, allowPrivateNetwork: true, caFile }] });

const oneLine = (text: string): string => text.replaceAll(/\s+/g, " ");
const cartCommand =
  "set resources production:shop/statefulset/cart --container cart --requests cpu=40m,memory=208Mi --limits memory=208Mi";

test("`rightsize shop` offers corrections, and its plot follows", async () => {
  const answer = oneLine(await sendCommand(demo, ana, "rightsize shop"));
  assert.match(answer, /cart ?, 3 pods: too high • Memory peak: 1\d\dMi • Memory request and limit: 512Mi → 208Mi/);
  assert.match(answer, /stays, as HorizontalPodAutoscaler payments scales by a share of it/);
  assert.match(answer, /How this was computed.*KRR/);
  assert.ok(JSON.stringify(demo.slack.ephemerals(ana).at(-1)?.blocks).includes(cartCommand), answer);
  const files = () => demo.slack.directMessages(ana).flatMap((message) => message.files);
  const plot = demo.slack.file(await demo.slack.waitUntil(() => files()[0], "the plot", 60_000));
  assert.match(plot?.name ?? "", /^shop-.*-the-busiest-pod\.png$/);
  if (process.env.SEE !== undefined && plot !== undefined) writeFileSync(process.env.SEE, plot.content);
  assert.deepEqual([slackViolationsOf(demo.slack), demo.faults], [[], []]);
});

test("a cluster shows only the namespaces that the person may list", async (t) => {
  const config = (text: string) => text.replace("  rules:\n", `  rules:\n    - ${JSON.stringify(reads)}\n`) + section;
  const testEnv = await startLinkedTestEnv(t, { config });
  await testEnv.startBot();
  const answer = oneLine(await sendCommand(testEnv, ana, "rightsize production:"));
  assert.match(answer, /\(incomplete\).*shop\/cart.*Not read: .*you may not list them in all namespaces/);
  assert.doesNotMatch(answer, /postgres/);
});

test("an agent gets the figures as a table, and each correction as a command", async () => {
  const agent = { url: demo.mcpUrl, token: demo.tokenFor(ana) };
  const answer = textOf(await callTool(agent, "rightsize", { target: "shop/cart" }));
  assert.ok(answer.includes(cartCommand), answer);
  assert.match(answer, /^\| NAME\tVERDICT\tMEM PEAK\tMEM REQ\t.*\n\| cart\ttoo high\t1\d\dMi\t512Mi\t/m);
});

test("people can ask in their own words", async () => {
  for (const phrase of ["is cart overprovisioned?", "right size cart", "recommend limits for cart"])
    assert.match(await sendCommand(demo, ben, phrase), /shop\/cart on production: 1 correction/, phrase);
});

test("Guarantee (policy): Suggested requests and limits show nothing that the policy denies in Prometheus or in the cluster", async (t) => {
  const rules = [
    { name: "metrics", when: { system: "prometheus", actions: "read", subjects: [ana, ben, chloe] }, allow: true },
    { name: "no-cart", when: { verbs: "describe", kinds: "statefulset.apps", subjects: ben }, deny: "Not cart." },
    { name: "no-usage", when: { verbs: "top", subjects: chloe }, deny: "No usage." },
  ];
  const listed = rules.map((rule) => `    - ${JSON.stringify(rule)}\n`).join("");
  const config = (text: string) => text.replace("  rules:\n", `  rules:\n${listed}`) + section;
  const testEnv = await startTestEnv(t, { config });
  await testEnv.startBot();
  const ask = async (user: string, text = "rightsize shop") => oneLine(await sendCommand(testEnv, user, text));
  assert.match(await ask(dev), /rightsize reads Prometheus, and the policy does not let you/);
  assert.match(await ask(chloe), /No usage\./);
  const withoutCart = await ask(ben);
  assert.match(withoutCart, /Correct search.*The policy rule no-cart denies/);
  assert.doesNotMatch(withoutCart.replaceAll("no-cart", ""), /cart/);
  assert.match(await ask(ana, "rightsize shop --since 2h"), /can't judge by a history of “2h”.*1d to 90d/);

  await t.test("a button leads to an ordinary request", async () => {
    await ask(ana, "rightsize shop/cart");
    const answer = testEnv.slack.ephemerals(ana).at(-1);
    assert.ok(answer !== undefined);
    await testEnv.slack.as(ana).click(answer, actionIdOf(answer, "run-command"));
    const card = await testEnv.card(({ text }) => /cart/.test(text));
    assert.match(messageText(card), /512Mi.*208Mi/);
    assert.deepEqual(writesOf(testEnv.cluster), []);
  });
});

test("a runbook and a report use it as their account, and a long answer keeps Slack's limits", async (t) => {
  const account = { subjects: "account:runbooks", actions: "read" };
  const rules = [
    { name: "account", when: account, allow: true },
    { name: "metrics", when: { actions: "read", system: "prometheus" }, allow: true },
  ];
  const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
  const report = {
    name: "sizes",
    account: "runbooks",
    command: "rightsize shop",
    channel: "#general",
    days,
    at: "12:00",
  };
  const runbooks = withRunbooks({ review: { steps: [{ name: "sizes", command: "rightsize shop/cart" }] } }, rules);
  const long = "x".repeat(50);
  const names = Array.from({ length: 30 }, (_, index) => `${long}-w${index}`);
  const held = names.flatMap((name) => containerSeries(pod(name, 0.9, 900, { namespace: "shop", container: long })));
  const served = await serveFake(t, { answer: answerWith((trouble) => [...metricsOf(trouble), ...held]) }, "nothing");
  const server = { url: served.url, allowPrivateNetwork: true, caFile: writeTemporaryFile(t, "ca.pem", served.ca) };
  const testEnv = await startTestEnv(t, {
    config: (text) => runbooks(text) + stringify({ prometheus: [server], reports: [report] }),
  });
  grantAccountRights(testEnv);
  const more = { metadata: { namespace: "shop" }, spec: { replicas: 0 }, container: { name: long } };
  for (const name of names) testEnv.cluster.objects.put(workload("Deployment", name, "/ cpu=500m memory=256Mi", more));
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  await waitForRunText(testEnv, await startApprovedRun(testEnv, "run review because costs rose"), /is done/);
  const posted = (text: RegExp) => testEnv.slack.messages("#general").find((one) => text.test(messageText(one)));
  await testEnv.slack.waitUntil(() => posted(/512Mi → 208Mi/), "the step's answer", 30_000);
  await testEnv.idle();
  const dayMs = 86_400_000;
  clock.jump(((1.5 * dayMs - (clock.now() % dayMs)) % dayMs) + 1_000);
  const post = await testEnv.slack.waitUntil(() => posted(/^Runbooks: .*3\d corrections/), "the report", 30_000);
  assert.equal(messageText(post).match(/^Correct /gm)?.length, 8);
  assert.match(messageText(post), /^2\d more$/m);
  assert.deepEqual(slackViolationsOf(testEnv.slack), []);
});

test("without a Prometheus it says what is missing", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  assert.match(await sendCommand(testEnv, ana, "rightsize shop"), /No Prometheus is configured\.[\s\S]*with its url/);
});
