// Tests that a runbook's account reveals nothing the requester cannot see, and a sign-in that ages during a run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { JumpClock } from "../support/jump-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { jumpWhenIdle, grantAccountRights, noRateLimit, replicasOf, waitForRunText, startApprovedRun, withRunbooks } from "../support/runbooks.ts";
import { approve, sendCommand, messageText } from "../support/chat.ts";
import { ana, ben, dev, eve, startTestEnv } from "../support/test-env.ts";

const steps = [
  { name: "look", confirm: "Now?" },
  { name: "size", command: "scale {{app}} 4" },
];

test("Guarantee (runbooks): Neither a dry run nor a schedule reaches a target that the requester can't see", async (t) => {
  const town = await startLinkedTestEnv(t, {
    config: withRunbooks({ size: { parameters: { app: { type: "string" } }, steps } }),
  });
  grantAccountRights(town);
  await town.startBot({ pace: noRateLimit });
  assert.match(await sendCommand(town, ana, "run size app=search --dry-run"), /from 2 to 4/);
  assert.doesNotMatch(await sendCommand(town, ana, "run size app=data/deployment/etl --dry-run"), /from 2 to 4/);
  assert.doesNotMatch(await sendCommand(town, ana, 'schedule "scale data/deployment/etl 4" daily at 01:00'), /waiting for/);
  assert.match(await sendCommand(town, dev, "run size app=search --dry-run"), /login/);

  const id = await startApprovedRun(town, "run size app=search");
  await waitForRunText(town, id, /Confirm/);
  town.lapsed.add(ana);
  await sendCommand(town, ben, `confirm ${id}`);
  await waitForRunText(town, id, /is done/);
  assert.equal(replicasOf(town, "search"), 4);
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
  const town = await startTestEnv(t, { config: withRunbooks({ drain }, [rule]) });
  const clock = new JumpClock();
  grantAccountRights(town);
  await town.startBot({ clock, pace: noRateLimit });
  const id = await startApprovedRun(town, "run drain");
  await waitForRunText(town, id, /Confirm/);
  town.slack.setUsergroup("S0SECURTY", { users: [eve, ana] });
  await jumpWhenIdle(town, clock, () => 600_000);
  await sendCommand(town, ben, `confirm ${id}`);
  await waitForRunText(town, id, /can't do this for ana.*Somebody else must take it over/i);

  assert.match(await sendCommand(town, eve, `confirm ${id}`), /You took over/);
  await waitForRunText(town, id, /can't do this for eve.*Auditors change nothing/i);
  assert.equal(replicasOf(town, "search"), 0);

  await sendCommand(town, dev, `confirm ${id}`);
  for (const name of ["search", "recommendations"]) {
    const asks = new RegExp(`${name}.* waits to be approved.*took it over`, "s");
    await approve(town, ben, await town.card((card) => asks.test(messageText(card))));
  }
  await waitForRunText(town, id, /Nothing is left to undo/);
  assert.deepEqual([replicasOf(town, "search"), replicasOf(town, "recommendations")], [2, 5]);
});
