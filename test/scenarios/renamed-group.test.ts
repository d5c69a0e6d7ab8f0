// Tests renaming or removing a group while requests wait for its approval.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { approve, ask, cardSays, oneApproval } from "../support/talk.ts";
import { ana, ben, startTown, type Town } from "../support/town.ts";

/** The file as its owner changes it: rules and groups have the new name. */
function renamed({ configFile }: Town, was: string): void {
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
  const town = await startTown(t, { config });
  await town.startBot();
  const card = await ask(town, ana, "restart cart because it hangs");
  renamed(town, "    was: payments-leads\n");
  const apply = await ask(town, ana, "policy apply because the group has another name");
  await approve(town, ben, apply);
  await cardSays(town, apply, /is done and verified/);
  await approve(town, ben, card);
  await cardSays(town, card, /is done and verified/);
});

test("where it does not, they end and say why", async (t) => {
  const town = await startTown(t, { config });
  await town.startBot();
  const card = await ask(town, ana, "restart cart because it hangs");
  renamed(town, "");
  const apply = await ask(town, ana, "policy apply because the group has another name");
  await approve(town, ben, apply);
  await cardSays(town, card, /expired/);
  const standing = town.slack.messages(card.channel).find(({ ts }) => ts === card.ts);
  assert.match(
    JSON.stringify(standing?.blocks),
    /the policy no longer has the group payments-leads: request it again/i,
  );
});
