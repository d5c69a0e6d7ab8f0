// Tests that an invalid command is refused with what to type instead.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ana, slackViolationsOf, startTestEnv } from "../support/test-env.ts";

const cases = [
  { typed: "rollbck checkout", says: "nothing was requested" },
  { typed: "restart chekout", says: "chekout" },
  { typed: "status nowhere", says: "nowhere" },
  { typed: "can-i scale checkout 5", says: "can-i scale does not take “5”." },
] as const;

test("whoever mistypes is told what to type instead", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  for (const [count, { typed, says }] of cases.entries()) {
    await testEnv.slack.as(ana).command("#payments", "/ops", typed);
    const answer = await testEnv.slack.waitUntil(
      () => testEnv.slack.ephemerals(ana).at(count),
      `an answer to ${typed}`,
    );
    assert.ok(answer.text.includes(says), `${typed}: ${answer.text}`);
  }
  assert.deepEqual(testEnv.faults, []);
  assert.deepEqual(slackViolationsOf(testEnv.slack), []);
});
