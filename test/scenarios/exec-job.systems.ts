// Tests commands in Jobs and ephemeral containers with the whole bot: once, across a restart, cancelled, and private.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { approve, idOf, messageText, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { waitForProgress, withFreeCommands } from "../support/pod-commands.ts";
import { errorsOf } from "../support/scenario-steps.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana, ben } from "../support/test-env.ts";

const image = "registry.test/tools/busybox:1.37";
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
  { name: "no-runs", when: { verbs: "run", kinds: "deployment.apps", names: "search" }, deny: "No Jobs of search" },
  { name: "no-images", when: { verbs: "set image" }, deny: "No new images" },
];
const testEnv = await sharedTestEnv({ config: withFreeCommands(rules, [image]) });
const { slack, cluster } = testEnv;
const { execs, objects } = cluster;
await testEnv.startBot();

const ask = (text: string) => requestChange(testEnv, ana, `exec ${text}`);
const runsOf = (word: string) => execs.runs.filter(({ command }) => command.includes(word));
const left = (card: Message) =>
  ["Job", "Pod"]
    .flatMap((kind) => objects.list(kind, "shop"))
    .filter(({ metadata }) => metadata.name.includes(idOf(card)));

const directMessage = (card: Message, wanted: string) =>
  slack.waitUntil(
    () => slack.directMessages(ana).find((one) => one.text.includes(idOf(card)) && messageText(one).includes(wanted)),
    `“${wanted}” about ${idOf(card)}`,
    60_000,
  );

/** Leaves a command running that has printed “for her eyes”. */
async function start(flags: string, word: string) {
  const { promise: until, resolve: finish } = Promise.withResolvers<void>();
  execs.play = () => ({ stdout: "for her eyes\n", until });
  const card = await ask(`checkout ${flags} -- migrate ${word} '$(HOME)'`);
  assert.deepEqual(runsOf(word), []);
  await approve(testEnv, ben, card);
  await waitForProgress(testEnv, card, /running for/);
  return { card, finish, pod: runsOf(word)[0]?.pod, container: runsOf(word)[0]?.container.name };
}

test("Guarantee (crashes): A command in a Job or an ephemeral container runs once across a restart, for its requester's eyes", async () => {
  const job = await start("--job", "in-job");
  const beside = await start("--image busybox", "beside");
  assert.match(messageText(job.card), /migrate .*Time limit.*create production:shop\/job/s);
  assert.match(messageText(beside.card), /Time limit.*ephemeralContainers: added/s);
  assert.match(messageText(job.card), /Time limit: 1h.*one try/s);
  assert.match(messageText(beside.card), /tools\/busybox:1.37.*through the processes.*can't be removed/s);
  for (const { pod, container } of [job, beside])
    assert.match(await sendCommand(testEnv, ben, `logs shop/pod/${pod} -c ${container}`), /only its requester/);
  const logs = await sendCommand(testEnv, ben, "logs checkout");
  assert.ok(logs.includes(`Not read: ${beside.pod}/${beside.container}.`), logs);
  assert.doesNotMatch(logs, /for her eyes|checkout-exec-/);
  for (const read of ["diagnose checkout", "status checkout"])
    assert.doesNotMatch(await sendCommand(testEnv, ben, read), /for her eyes|checkout-exec-|only its requester/);
  await testEnv.stopBot();
  job.finish();
  beside.finish();
  await testEnv.startBot();
  for (const { card } of [job, beside]) {
    assert.match(await waitForCardText(testEnv, card, /is done/), /Exit code 0/);
    await directMessage(card, "for her eyes");
  }
  assert.deepEqual(
    execs.runs.map(({ command }) => command.join(" ")),
    ["migrate in-job $(HOME)", "migrate beside $(HOME)"],
  );
  await slack.waitUntil(() => left(job.card).length === 0 || undefined, "the Job's deletion", 60_000);
  for (const channel of ["#platform-approvals", "#general", "#countersign-audit"])
    assert.doesNotMatch(JSON.stringify(slack.messages(channel)), /for her eyes/);
});

test("cancel deletes the Job, and says that it is stopped only once its pod is gone", async () => {
  const { card } = await start("--job", "cancelled");
  const answer = await sendCommand(testEnv, ana, `cancel ${idOf(card)}`);
  assert.match(answer, /Job is being deleted.*may still run/);
  assert.doesNotMatch(answer, /stopped/);
  await directMessage(card, "is stopped");
  assert.deepEqual(left(card), []);
  await directMessage(card, "for her eyes");
});

test("another exit code in a Job from a StatefulSet is a failure", async () => {
  execs.play = undefined;
  const card = await ask("sts/cart --job -- sh -c 'exit 3'");
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /failed/), /Exit code 3/);
});

test("what can't hold is refused by name", async () => {
  objects.edit({ kind: "Service", namespace: "shop", name: "checkout" }, { spec: { publishNotReadyAddresses: true } });
  for (const [text, expected] of [
    ["checkout --job", /traffic from .*checkout/],
    ["search --job", /No Jobs of search/],
    ["checkout --image ubuntu", /ubuntu is not allowed/],
    ["checkout --job --image busybox", /can't be combined/],
    ["checkout --timeout 2h", /at most 30m.*--job/s],
  ] as const)
    assert.match(await sendCommand(testEnv, ana, `exec ${text} -- ls`), expected);
});

test("the audit log has the arguments before the Job is created, and the deletion before it is sent", async () => {
  await testEnv.stopBot();
  const records = await testEnv.records();
  const intent = records.find(
    ({ code, details }) => code === "write.intended" && `${details.argv}`.includes("cancelled"),
  );
  assert.equal(intent?.details.mode, "job");
  const codes = records.filter(({ request }) => request === intent?.request).map(({ code }) => code);
  assert.deepEqual(
    codes.filter((code) => /^(output.saved|termination)/.test(code)),
    ["output.saved", "termination.intended", "termination.ended"],
  );
  assert.doesNotMatch(JSON.stringify(records), /for her eyes/);
  assert.deepEqual(errorsOf(testEnv), []);
});
