// Tests when a card gets the whole diff as a file in its thread.
import assert from "node:assert/strict";
import { test } from "node:test";
import { messageText, requestChange } from "../support/chat.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("Guarantee (approvals): A card shows every changed field, or has the whole diff in its thread before anybody can vote", async (t) => {
  const testEnv = await startTestEnv(t);
  const { slack } = testEnv;
  await testEnv.startBot();
  const filesUnder = (card: { readonly channel: string; readonly ts: string }) =>
    slack.messages(card.channel).flatMap(({ threadTs, files }) => (threadTs === card.ts ? files : []));
  const small = await requestChange(testEnv, ana, "scale search 3");
  assert.match(messageText(small), /replicas: 2 → 3/);
  assert.equal(filesUnder(small).length, 0);
  assert.equal(filesUnder(await requestChange(testEnv, ana, "restart checkout")).length, 1);
  const lookups = slack.calls().filter(({ method }) => method === "conversations.replies");
  assert.deepEqual(lookups, [], "a new thread is not searched for the file");
});

test("a card names another image in full, so that its name can't be taken for a tag", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  const tagged = messageText(
    await requestChange(testEnv, ana, "set image checkout checkout=registry.acme.example/shop/v3"),
  );
  assert.match(tagged, /image: registry\.acme\.example\/shop\/checkout:\S+ → registry\.acme\.example\/shop\/v3/);
});
