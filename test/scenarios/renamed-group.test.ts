// Tests renaming or removing a group while requests wait for its approval.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { approve, oneApproval, requestChange, waitForCardText } from "../support/chat.ts";
import { ana, ben, startTestEnv, type TestEnv } from "../support/test-env.ts";

/** The file as its owner changes it: rules and groups have the new name. */
function renamed({ configFile }: TestEnv, was: string): void {
  const text = readFileSync(configFile, "utf8");
  const group = "  - name: payments-leads\n";
  assert.ok(text.includes(group));
  writeFileSync(
    configFile,
    text.replace(group, `  - name: shop-leads\n${was}`).replaceAll("from: payments-leads", "from: shop-leads"),
  );
}

const config = (text: string): string =>
  oneApproval(text).replaceAll("from: [payments-leads, platform]", "from: payments-leads");

test("where the policy says what a group was called, requests go on under the old name", async (t) => {
  const testEnv = await startTestEnv(t, { config });
  await testEnv.startBot();
  const card = await requestChange(testEnv, ana, "restart cart because it hangs");
  renamed(testEnv, "    was: payments-leads\n");
  const apply = await requestChange(testEnv, ana, "policy apply because the group has another name");
  await approve(testEnv, ben, apply);
  await waitForCardText(testEnv, apply, /is done and verified/);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
});

test("where it does not, they end and say why", async (t) => {
  const testEnv = await startTestEnv(t, { config });
  await testEnv.startBot();
  const card = await requestChange(testEnv, ana, "restart cart because it hangs");
  renamed(testEnv, "");
  const apply = await requestChange(testEnv, ana, "policy apply because the group has another name");
  await approve(testEnv, ben, apply);
  await waitForCardText(testEnv, card, /expired/);
  const standing = testEnv.slack.messages(card.channel).find(({ ts }) => ts === card.ts);
  assert.match(
    JSON.stringify(standing?.blocks),
    /the policy no longer has the group payments-leads: request it again/i,
  );
});
