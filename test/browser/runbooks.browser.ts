// Browser test on a phone: a failed nightly load is rerun, then its runbook is run, scheduled and rescheduled.

import assert from "node:assert/strict";
import { test } from "node:test";
import { approve } from "./approving.ts";
import { fixNightlyLoad } from "./nightly-load.ts";
import { demoOnPhones } from "./phones.ts";

test("the nightly pipeline is run with one approval, scheduled, and its schedule moved", async (t) => {
  const phoneOf = await demoOnPhones(t, "runbooks");
  const ana = await phoneOf("ana", "payments");
  const ben = await phoneOf("ben", "platform-approvals");
  await t.test("the failed nightly load is explained, and run again with approval", () => fixNightlyLoad(phoneOf, ben));
  /** Its id, once Ben has approved the card that says so. */
  const approved = async (command: string, says: string): Promise<string> => {
    await ana.type(command);
    const card = await ben.step(`the card says ${says}`, () => ben.message(says, "Review and approve").innerText());
    const id = card.match(/r-[0-9a-z]{7}/g)?.at(-1) ?? "";
    await approve(ben, id);
    return id;
  };
  const listed = (id: string): Promise<string> =>
    ana.step("schedules", async () => {
      await ben.message(id, "Done and verified").waitFor();
      await ana.type("/ops schedules");
      return ana.message(id, ", for @", "Next: ").innerText();
    });
  await ana.step("runbooks", async () => {
    await ana.type("/ops runbooks");
    await ana.message("nightly-pipeline", "Nightly pipeline").waitFor();
  });
  const run = await approved("/ops run nightly-pipeline", "scale etl 3");
  await ana.step("the run has its message", () => ana.message(run, "All steps and output").waitFor());
  await ana.step("the run is done", () =>
    ana.message(run, "All steps are done", "✓ workers", "✓ load", "✓ finally shrink").waitFor(),
  );
  const first = await approved('/ops schedule "run nightly-pipeline" daily at 02:15', "daily at 02:15");
  assert.match(await listed(first), /daily at 02:15/);
  const moved = await listed(await approved(`/ops reschedule ${first} daily at 03:00`, "daily at 03:00"));
  assert.match(moved, /daily at 03:00/);
  assert.doesNotMatch(moved, /daily at 02:15/);
});
