// Tests that every typed command is written to the audit log, except for a fixed list.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isJsonObject, listAt, textAt } from "../../src/core/json/json.ts";
import { ask, idOf, seedDeployment, waitForFirstRevision } from "../support/scenario-steps.ts";
import { ana, dev, startTestEnv } from "../support/test-env.ts";

/** The verbs whose use leaves no record. Health and metrics are not typed. */
const notRecorded: readonly string[] = ["help"];

const reads: readonly (readonly [verb: string, text: string])[] = [
  ["help", "help"],
  ["whoami", "whoami"],
  ["status", "status"],
  ["approvals", "approvals"],
  ["can-i", "can-i restart"],
  ["history", "history shop/checkout"],
  ["get", "get pods -n shop"],
  ["describe", "describe shop/checkout"],
  ["events", "events -n shop"],
];

test("Guarantee (audit): The audit log records every command and every refused attempt, apart from a published list of exceptions", async (t) => {
  const testEnv = await startTestEnv(t);
  seedDeployment(testEnv.cluster, "theirs");
  await waitForFirstRevision(testEnv.cluster, "theirs");
  await testEnv.startBot();
  const { slack } = testEnv;
  for (const [, text] of reads) await slack.as(ana).command("#payments", "/ops", text);
  const card = await ask(testEnv, "restart shop/theirs", "theirs");
  const refused: readonly (readonly [user: string, text: string])[] = [
    [dev, `cancel ${idOf(card)}`],
    [dev, "delete namespace/shop"],
    [ana, "restart shop/nothing-of-that-name"],
    ["U0GUEST01", "restart shop/theirs"],
    ["U0GUEST01", "status"],
  ];
  for (const [user, text] of refused) {
    const before = slack.ephemerals(user).length;
    await slack.as(user).command("#payments", "/ops", text);
    await slack.waitUntil(() => slack.ephemerals(user)[before], `an answer to ${text}`);
  }
  await testEnv.stopBot();
  const records = await testEnv.records();
  const noted = records
    .filter((record) => record.code === "read.batch")
    .flatMap((record) => listAt(record.details, "reads"))
    .filter(isJsonObject);
  const verbs = new Set(noted.map((note) => textAt(note, "verb")));
  const missing = reads.map(([verb]) => verb).filter((verb) => !verbs.has(verb));
  assert.deepEqual(missing, notRecorded);
  const attempts = records.filter((record) => record.code === "request.refused");
  for (const [user, text] of refused) {
    const [command] = text.split(" because ");
    const found = attempts.find(({ details }) => details.command === command && details.userId === user);
    assert.ok(found !== undefined, `${user}: ${text}`);
  }
});
