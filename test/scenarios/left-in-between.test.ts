// Tests that each approver is looked up again right before the change, however fresh the cache is.
import assert from "node:assert/strict";
import { test } from "node:test";
import { JumpClock } from "../support/jump-clock.ts";
import { approve, ask, cardSays } from "../support/talk.ts";
import { ana, ben, chloe, finn, startTown, writesOf } from "../support/town.ts";

test("Guarantee (approvals): An approval stops counting as soon as its approver leaves the group", async (t) => {
  const clock = new JumpClock();
  const town = await startTown(t, {
    config: (text) => text.replace("from: [payments-leads, platform]", "from: payments-leads"),
  });
  await town.startBot({ clock });
  const card = await ask(town, ana, "restart cart because it hangs");
  await approve(town, ben, card);
  town.slack.setUsergroup("S0PAYLEAD", { users: [chloe, finn] });
  clock.jump(30_000);
  await approve(town, chloe, card);
  await cardSays(town, card, /waits to be approved/);
  const blocks = () => JSON.stringify(town.slack.messages(card.channel).find(({ ts }) => ts === card.ts)?.blocks);
  await town.slack.waitUntil(
    () => (/1 approval from payments-leads \(finn\)/.test(blocks()) ? true : undefined),
    "that one is missing",
    20_000,
  );
  assert.equal(writesOf(town.cluster).length, 0);
  await approve(town, finn, card);
  await cardSays(town, card, /is done and verified/);
});
