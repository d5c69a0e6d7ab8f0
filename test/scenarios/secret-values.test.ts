// Tests that a Secret's value is never shown or stored by the bot, wherever else it was copied.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
  approve,
  cardOf,
  messageText,
  oneApproval,
  requestChange,
  requestIn,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana, ben } from "../support/test-env.ts";

const testEnv = await sharedTestEnv({ config: oneApproval });
const base64 = (text: string): string => Buffer.from(text).toString("base64");
const [old, now] = ["walnut-bread-77", "barley-soup-78"];
const secrets = [old, now].flatMap((value) => [value, base64(value).replace(/=+$/, "")]);

const login = (password: string) => ({
  apiVersion: "v1",
  kind: "Secret",
  type: "Opaque",
  metadata: {
    name: "queue-login",
    namespace: "shop",
    annotations: {
      "tool.example/applied": JSON.stringify({ apiVersion: "v1", kind: "Secret", stringData: { password } }),
      "tool.example/seen": `it was ${password} at last`,
    },
  },
  data: { password: base64(password) },
});
const worker = (password: string) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "worker", namespace: "shop", labels: { app: "worker" } },
  data: { url: `amqp://worker:${password}@queue`, mode: "steady" },
});
for (const object of [login(old), worker(old)]) testEnv.cluster.objects.put(object);
const [stored, typed] = ["p4Xw9KcT2mQz7Rvb", "N6gYt3LhV8dWq1Zs"];
const files = { PARTNER: stored, "users.acl": "user shop on >greengage ~*\n" };
testEnv.cluster.objects.put({ ...worker(""), metadata: { name: "mounted", namespace: "shop" }, data: files });
const containers = [{ name: "job", image: "registry.example/job:v1", env: [{ name: "PARTNER", value: stored }] }];
const jobTemplate = { spec: { template: { spec: { restartPolicy: "Never", containers } } } };
for (const name of ["feed", "other-feed"])
  testEnv.cluster.objects.put({
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name, namespace: "shop" },
    spec: { schedule: "0 3 1 1 *", jobTemplate },
  });
await testEnv.startBot();

/** Whatever a person can read: answers, cards, threads, forms, and every attached file. */
function readable(): string {
  const { slack } = testEnv;
  const messages = [...slack.messages("#platform-approvals"), ...slack.messages("#general"), ...slack.ephemerals(ana)];
  const files = messages.flatMap((message) =>
    message.files.map((id) => slack.file(id)?.content.toString("utf8") ?? ""),
  );
  return [JSON.stringify(messages), ...files, JSON.stringify(slack.modalsOf(ana).map(({ view }) => view.blocks))].join(
    "\n",
  );
}

function hidesAll(text: string): void {
  for (const secret of secrets)
    assert.ok(!text.includes(secret), text.slice(Math.max(0, text.indexOf(secret) - 300)).slice(0, 400));
}

async function submit(text: string): Promise<string> {
  const { slack } = testEnv;
  await slack.as(ana).command("#general", "/ops", text);
  await slack.waitForModal(ana);
  const before = slack.ephemerals(ana).length;
  // The ConfigMap first: what hides its value is read after it.
  await slack.as(ana).submit({ manifest: [worker(now), login(now)].map((one) => JSON.stringify(one)).join("\n---\n") });
  const said = await slack.waitUntil(() => {
    const blocks = slack.openModalOf(ana)?.view.blocks;
    const inForm = Array.isArray(blocks) ? messageText({ text: "", blocks }) : "";
    return /r-[0-9a-z]{7}|queue-login/.exec(inForm) === null ? slack.ephemerals(ana)[before] : inForm;
  }, `an answer to ${text}`);
  while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
  return typeof said === "string" ? said : messageText(said);
}

test("looked at, compared, applied and deleted, no value is readable, and what changes still is", async () => {
  const described = await sendCommand(testEnv, ana, "describe secret/queue-login -n shop");
  assert.match(described, /password: "\*\*\* \([0-9a-f]{12}\)"/);
  assert.match(described, /tool\.example\/seen: "it was \*\*\* \([0-9a-f]{12}\) at last"/);
  const compared = await submit("diff");
  assert.match(compared, /-\s+url: "amqp:\/\/worker:\*\*\* \(.*\+\s+url: "amqp:\/\/worker:\*\*\* \(/s);
  const card = await cardOf(testEnv, requestIn(await submit("apply --force-conflicts")));
  const [, before, after] =
    /data\.url: amqp:\/\/worker:(.*)@queue → amqp:\/\/worker:(.*)@queue/.exec(messageText(card)) ?? [];
  assert.ok(before !== undefined && before !== after, messageText(card));
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.deepEqual(
    testEnv.cluster.objects.get({ kind: "ConfigMap", namespace: "shop", name: "worker" })?.data,
    worker(now).data,
  );
  const gone = await requestChange(testEnv, ana, "delete secret/queue-login -n shop");
  await approve(testEnv, ben, gone);
  await waitForCardText(testEnv, gone, /is done and verified/);
  hidesAll(readable());
});

test("a stored random value is in no answer, card or undo, also when it comes back, and a typed one is shown", async () => {
  await sendCommand(testEnv, ana, "describe configmap/mounted -n shop");
  for (const flags of ["", "for 1h"])
    assert.match(await sendCommand(testEnv, ana, `set config shop/mounted PARTNER=a ${flags} --dry-run`), /Dry run/);
  const card = await requestChange(testEnv, ana, `set config shop/mounted PARTNER=${typed} users.acl-`);
  assert.match(messageText(card), new RegExp(`\\) → ${typed}`));
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  const undo = await requestChange(testEnv, ana, `set config shop/mounted --undo ${requestIn(card.text)}`);
  assert.match(messageText(undo), /user shop on (?:>|&gt;)\*\*\*/);
  assert.doesNotMatch(readable(), new RegExp(`${stored}|greengage`));
});

test("the undo of set env gives a CronJob its random value back, unseen, and gives it to no other", async () => {
  const run = async (words: string) => {
    const card = await requestChange(testEnv, ana, `set env shop/cronjob/feed ${words}`);
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    return card;
  };
  const card = await run("PARTNER=none");
  assert.match(messageText(card), /Undo: Restore PARTNER/);
  const undo = `--from request/${requestIn(card.text)} --keys PARTNER`;
  for (const words of [`other-feed ${undo}`, `feed ${undo},MODE`])
    assert.match(await sendCommand(testEnv, ana, `set env shop/cronjob/${words}`), /no such request/);
  await run(undo);
  assert.doesNotMatch(readable(), new RegExp(stored));
  assert.match(await sendCommand(testEnv, ana, `set env shop/cronjob/feed PARTNER=${stored}`), /like this already/);
});

test("nothing of it lies on the disk", async () => {
  await testEnv.stopBot();
  const files = readdirSync(testEnv.directory, { recursive: true, encoding: "utf8" })
    .map((name) => join(testEnv.directory, name))
    .filter((file) => statSync(file).isFile());
  assert.ok(
    files.some((file) => /\.(db|sqlite)$/.test(file)),
    files.join(),
  );
  for (const file of files) hidesAll(readFileSync(file, "latin1"));
  hidesAll(testEnv.faults.join("\n"));
});
