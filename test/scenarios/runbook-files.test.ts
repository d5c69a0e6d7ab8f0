// Tests that a changed runbook file takes effect only after approval, as the configuration file does.
import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { approve, requestChange, waitForCardText, oneApproval, sendCommand, messageText } from "../support/chat.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const sections =
  "accounts: [{ name: runbooks, title: Runbooks, user: countersign-runbooks }]\nrunbooksFrom: runbooks\n";

test("Guarantee (policy): A changed runbook file counts only after its diff is approved", async (t) => {
  const town = await startTestEnv(t, { config: (text) => `${oneApproval(text)}${sections}` });
  cpSync("deploy/runbooks", join(town.directory, "runbooks"), { recursive: true });
  await town.startBot();
  await town.stopBot();
  const file = join(town.directory, "runbooks", "backup.yaml");
  writeFileSync(file, readFileSync(file, "utf8").replace("Back up orders-db", "Dump orders-db"));
  await town.startBot();
  assert.match(await sendCommand(town, ana, "runbooks"), /Back up orders-db/);

  const card = await requestChange(town, ana, "policy apply because of the title");
  assert.match(messageText(card), /- +title: "?Back up orders-db"?\n\+ +title: "?Dump orders-db/);
  await approve(town, ben, card);
  await waitForCardText(town, card, /is done and verified/);
  assert.match(await sendCommand(town, ana, "runbooks"), /Dump orders-db/);

  writeFileSync(file, readFileSync(file, "utf8").replace("account: runbooks", "account: nobody"));
  assert.match(await sendCommand(town, ana, "policy apply"), /backup\.yaml:5: account: There is no account “nobody”/);
});
