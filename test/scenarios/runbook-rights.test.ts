// Tests that a runbook's account reveals nothing the requester cannot see, and a sign-in that ages during a run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, messageText, sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import {
  grantAccountRights,
  jumpWhenIdle,
  noRateLimit,
  replicasOf,
  startApprovedRun,
  waitForRunText,
  withRunbooks,
} from "../support/runbooks.ts";
import { ana, ben, dev, eve, startTestEnv } from "../support/test-env.ts";

const steps = [
  { name: "look", confirm: "Now?" },
  { name: "size", command: "scale {{app}} 4" },
];

test("Guarantee (runbooks): Neither a dry run nor a schedule reaches a target that the requester can't see", async (t) => {
  const testEnv = await startLinkedTestEnv(t, {
    config: withRunbooks({ size: { parameters: { app: { type: "string" } }, steps } }),
  });
  grantAccountRights(testEnv);
  await testEnv.startBot({ pace: noRateLimit });
  assert.match(await sendCommand(testEnv, ana, "run size app=search --dry-run"), /from 2 to 4/);
  assert.doesNotMatch(await sendCommand(testEnv, ana, "run size app=data/deployment/etl --dry-run"), /from 2 to 4/);
  assert.doesNotMatch(
    await sendCommand(testEnv, ana, 'schedule "scale data/deployment/etl 4" daily at 01:00'),
    /waits for/,
  );
  assert.match(await sendCommand(testEnv, dev, "run size app=search --dry-run"), /is not signed in/);

  const id = await startApprovedRun(testEnv, "run size app=search");
  await waitForRunText(testEnv, id, /Confirm/);
  testEnv.lapsed.add(ana);
  await sendCommand(testEnv, ben, `confirm ${id}`);
  await waitForRunText(testEnv, id, /is done/);
  assert.equal(replicasOf(testEnv, "search"), 4);
});

test("undos and finally wait for somebody whom the policy lets, when the requester has lost the right", async (t) => {
  const drain = {
    steps: [
      { name: "down", command: "scale search 0", undo: "auto" },
      ...steps.slice(0, 1),
      { name: "up", undoOf: "down" },
    ],
    finally: [{ name: "warm", command: "scale recommendations 5" }],
  };
  const rule = { name: "auditors", when: { verbs: "scale", groups: "security" }, deny: "Auditors change nothing." };
  const testEnv = await startTestEnv(t, { config: withRunbooks({ drain }, [rule]) });
  const clock = new JumpClock();
  grantAccountRights(testEnv);
  await testEnv.startBot({ clock, pace: noRateLimit });
  const id = await startApprovedRun(testEnv, "run drain");
  await waitForRunText(testEnv, id, /Confirm/);
  testEnv.slack.setUsergroup("S0SECURTY", { users: [eve, ana] });
  await jumpWhenIdle(testEnv, clock, () => 600_000);
  await sendCommand(testEnv, ben, `confirm ${id}`);
  await waitForRunText(testEnv, id, /can't do this for ana.*Somebody else must take it over/i);

  assert.match(await sendCommand(testEnv, eve, `confirm ${id}`), /You took over/);
  await waitForRunText(testEnv, id, /can't do this for eve.*Auditors change nothing/i);
  assert.equal(replicasOf(testEnv, "search"), 0);

  await sendCommand(testEnv, dev, `confirm ${id}`);
  for (const name of ["search", "recommendations"]) {
    const asks = new RegExp(`${name}.* waits to be approved.*took it over`, "s");
    await approve(testEnv, ben, await testEnv.card((card) => asks.test(messageText(card))));
  }
  await waitForRunText(testEnv, id, /Nothing is left to undo/);
  assert.deepEqual([replicasOf(testEnv, "search"), replicasOf(testEnv, "recommendations")], [2, 5]);
});
