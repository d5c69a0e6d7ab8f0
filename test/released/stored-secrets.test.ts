// Tests that the current program shows and runs a plan with passwords that the program of 886f920 stored.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, idOf, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { startProgram } from "../support/program.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, chloe, eve, startTestEnv, type TestEnv } from "../support/test-env.ts";
import { programOf } from "./program.ts";
import { releaseIn } from "./releases.ts";

const passwords = { inEnv: "marmot-kettle-4417", inArgs: "walrus-ladder-9023" };
const anyPassword = new RegExp(Object.values(passwords).join("|"));
const container = {
  name: "export",
  image: "registry.acme.example/data/etl:v7.3.0",
  args: [`--password=${passwords.inArgs}`],
  env: [{ name: "LEDGER_PASSWORD", value: passwords.inEnv }],
};
const cronJob = {
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: { name: "ledger-export", namespace: "data" },
  spec: {
    schedule: "0 0 29 2 *",
    jobTemplate: { spec: { template: { spec: { restartPolicy: "Never", containers: [container] } } } },
  },
};

/** Every call to Slack from the one at `from` on, with the content of its files. */
function sentSince({ slack }: TestEnv, from: number): string {
  const calls = slack.calls().slice(from);
  const files = calls.map(({ reply }) => slack.file(String(reply.file_id))?.content.toString());
  return JSON.stringify([calls.map(({ args }) => args), files]);
}

test("Guarantee (secrets): a plan that an older release stored with a password is shown without it, and runs with its votes", async (t) => {
  const testEnv = await startTestEnv(t);
  const { slack } = testEnv;
  testEnv.cluster.objects.put(cronJob);
  const old = await startProgram(t, testEnv, await programOf(t, releaseIn("886f920")));
  const card = await requestChange(testEnv, ana, "run data/cronjob/ledger-export because the export is late");
  await approve(testEnv, ben, card);
  await slack.waitForMessage(({ threadTs, files }) => threadTs === card.ts && files.length > 0, 60_000);
  assert.equal(await old.stop(), 0);
  assert.match(sentSince(testEnv, 0), anyPassword, "the release showed it, so its plan holds it");

  const upgradedAt = slack.calls().length;
  await testEnv.startBot({ pace: noRateLimit });
  const answer = await sendCommand(testEnv, eve, `request ${idOf(card)}`);
  await slack.waitUntil(() => slack.directMessages(eve).find(({ files }) => files.length > 0), "the diff", 60_000);
  await testEnv.press(chloe, card, "open-approve");
  const form = JSON.stringify(await slack.waitForModal(chloe));
  await approve(testEnv, chloe, card);
  assert.match(await waitForCardText(testEnv, card, /is done and verified|replaced/), /is done and verified/);

  const shown = [answer, form, sentSince(testEnv, upgradedAt)].join("\n");
  assert.match(shown, /LEDGER_PASSWORD/);
  assert.doesNotMatch(shown, anyPassword);
  const job = JSON.stringify(
    testEnv.cluster.objects.list("Job", "data").find((one) => one.metadata.name.includes(idOf(card))),
  );
  for (const password of Object.values(passwords)) assert.ok(job.includes(password), "the Job has the real value");
});
