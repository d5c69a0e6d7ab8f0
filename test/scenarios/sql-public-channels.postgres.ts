// Tests that public channels get no SQL, with the whole bot on the real PostgreSQL.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { messageText } from "../support/chat.ts";
import { lineOf, waitForPost } from "../support/incidents.ts";
import { watchChannels } from "../support/public-slack.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withoutTls, withWrites } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  "CREATE TABLE customers (id int PRIMARY KEY, street text); INSERT INTO customers VALUES (1, 'none')",
);

test("SQL is in the approver's form and the requester's direct message, and in no public channel", async (t) => {
  const testEnv = await startTestEnv(t, { config: withWrites(withoutTls(shop)) });
  const { slack } = testEnv;
  const channels = ["#platform-approvals", "#countersign-audit", "#general"];
  for (const name of channels) slack.setChannel(name, { kind: "public" });
  const publicText = watchChannels(slack, () => channels);
  await testEnv.startBot({ pace: noRateLimit });
  const type = (sql: string) => slack.as(ana).command("#general", "/ops", `sql shop --max-rows 1 -- ${sql}`);

  await type("UPDATE customers SET street = '4 Heron Lane' WHERE id = 1");
  const card = await testEnv.card(({ text }) => /UPDATE on customers.*waits to be approved/.test(text));
  await testEnv.press(ben, card, "open-approve");
  await slack.waitForModal(ben, (view) => messageText(view).includes("SET street = '4 Heron Lane' WHERE id = 1"));
  await slack.as(ben).submit({ reason: "checked" });
  await waitForPost(testEnv, "#general", /UPDATE on customers.*done/);
  await slack.waitUntil(() => slack.directMessages(ana).find((one) => /Heron Lane/.test(lineOf(one))), "the copy");

  await type("UPDATE customers SET id = 'Heron Lane'");
  await waitForPost(testEnv, "#countersign-audit", /request\.refused/);
  await waitForPost(testEnv, "#countersign-audit", /execution\.ended/);
  assert.doesNotMatch(publicText(), /Heron|SET street|^file /m);
});
