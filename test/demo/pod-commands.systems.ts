// Plays the demo's named and free command, and watches that no process starts on this machine.
import assert from "node:assert/strict";
import { subscribe } from "node:diagnostics_channel";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { execGreeting } from "../../demo/greeting.ts";
import { mergeConfig, signInAll } from "../../demo/say/prepare.ts";
import { startDemo } from "../../demo/start.ts";
import { freePort } from "../cluster/ports.ts";
import { silent } from "../store/samples.ts";
import { messageText, requestIn, saysOf, sendCommandUntilSettled } from "../support/chat.ts";
import { slackClock } from "../support/slack-clock.ts";
import { actionIdOf, ana, ben, finn } from "../support/test-env.ts";

test("the demo runs a named command after one approval and a free one after two, and starts no process", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-demo-"));
  const addresses = { botPort: await freePort(), idpPort: await freePort() };
  writeFileSync(join(directory, "countersign.yaml"), mergeConfig(directory, addresses, null).text, { mode: 0o600 });
  await signInAll(join(directory, "data"), addresses, silent);
  const where = { directory, fresh: false, port: 0, kubeconfig: null, context: null };
  const demo = await startDemo({ ...where, isFast: true, slackClock, log: silent });
  t.after(async () => {
    await demo.stop();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  });
  const { slack } = demo;
  await slack.waitForConnections(1, 60_000);
  const started: unknown[] = [];
  subscribe("child_process", (event) => started.push(event));
  const page = readFileSync(new URL("../../demo/README.md", import.meta.url), "utf8");
  const [named, free] = execGreeting;
  for (const [{ text }, approvers, output] of [
    [named, [ben], "Removed user-42"],
    [free, [ben, finn], "payments.shop.svc"],
  ] as const) {
    assert.ok(page.includes(`\`${text}\``), text);
    const id = requestIn(await sendCommandUntilSettled(demo, ana, text.replace("/ops ", ""), /Still loading/));
    const inChannel = slack.channel("#platform-approvals")?.id;
    const card = await slack.waitForMessage(
      (one) => one.channel === inChannel && saysOf(id, "waits to be approved")(one),
      60_000,
    );
    for (const user of approvers) {
      await slack.as(user).click(card, actionIdOf(card, "open-approve"));
      await slack.waitForModal(user);
      await slack.as(user).submit({});
    }
    await slack.waitUntil(() => slack.directMessages(ana).find((one) => messageText(one).includes(output)), id, 60_000);
  }
  assert.deepEqual(started, []);
});
