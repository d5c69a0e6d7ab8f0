// F5: nothing happens that cannot be recorded; the user is told at once, and work resumes when the disk recovers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { breakStore, fixStore } from "../support/failing-store.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  ask,
  idOf,
  seedDeployment,
  until,
  waitForFirstRevision,
  waitForRecord,
  withFastTime,
  writesFor,
} from "../support/scenario-steps.ts";
import { ana, ben, eve, finn, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";
import { waitUntilAllSent } from "./history/idle.ts";

const soon = () => new Promise((resolve) => setTimeout(resolve, 20));

/** Until the late answer of a disk that stood still has come, everybody is refused: some milliseconds after it is mended. */
async function goesOn({ slack }: TestEnv): Promise<void> {
  for (;;) {
    const before = slack.ephemerals(eve).length;
    await slack.as(eve).command("#general", "/ops", "whoami");
    const told = await slack.waitUntil(() => slack.ephemerals(eve)[before], "an answer");
    if (!told.text.includes("can't use its database")) return;
  }
}

test("Guarantee (audit): Nothing is changed while the audit log cannot be written", async (t) => {
  const testEnv = await startTestEnv(t);
  t.after(fixStore);
  seedDeployment(testEnv.cluster, "full");
  await waitForFirstRevision(testEnv.cluster, "full");
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  const { slack } = testEnv;
  for (const how of ["full", "stands still"] as const) {
    await t.test(`a disk that ${how === "full" ? "is full" : how}: asking is refused in words`, async () => {
      const before = slack.ephemerals(ana).length;
      breakStore(how);
      // The answer must come while the disk is still broken. F5 reports how long it takes.
      await slack.as(ana).command("#payments", "/ops", "restart shop/full");
      const told = await slack.waitUntil(() => slack.ephemerals(ana)[before], "an answer");
      assert.match(told.text + JSON.stringify(told.blocks), /can't use its database/);
      fixStore();
      assert.equal(slack.messages("#platform-approvals").length, 0);
    });
  }
  await t.test("a disk that is full when the intent should be recorded: nothing is sent until it is", async () => {
    await goesOn(testEnv);
    const card = await ask(testEnv, "restart shop/full", "full");
    await testEnv.vote(ben, card, "approve");
    const known = testEnv.faults.length;
    breakStore("full", "write.intended");
    await testEnv.vote(finn, card, "approve");
    while (!testEnv.faults.slice(known).some((line) => line.includes("job failed"))) await soon();
    assert.equal(writesOf(testEnv.cluster).filter((entry) => entry.userAgent.includes(idOf(card))).length, 0);
    fixStore();
    await withFastTime(clock, until(testEnv, card, "is done and verified"));
    assert.equal(writesFor(testEnv.cluster, idOf(card)).length, 1);
  });
  await t.test(
    "a disk that is full when a card stands: votes count once it can be recorded, without a restart",
    async () => {
      await goesOn(testEnv);
      seedDeployment(testEnv.cluster, "late");
      await waitForFirstRevision(testEnv.cluster, "late");
      const known = testEnv.faults.length;
      breakStore("full", "request.posted");
      await slack.as(ana).command("#payments", "/ops", "restart shop/late");
      while (!testEnv.faults.slice(known).some((line) => line.includes("could not record a posted card"))) await soon();
      // Its newer forms are sent too, and each would record it.
      await withFastTime(clock, waitUntilAllSent(testEnv));
      fixStore();
      const card = await testEnv.card(({ text }) => text.includes("Restart late"));
      await withFastTime(clock, waitForRecord(testEnv, idOf(card), "request.posted"));
      await withFastTime(clock, until(testEnv, card, "waits to be approved"));
      await testEnv.vote(ben, card, "approve");
      await testEnv.vote(finn, card, "approve");
      await withFastTime(clock, until(testEnv, card, "is done and verified"));
    },
  );
});
