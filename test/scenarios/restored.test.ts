// Tests a restored backup and a new signing key as docs/operate/operations.md describes them.
// Reads continue, changes wait for a person, and nothing runs twice.
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import type { Message } from "../../demo/slack/records.ts";
import { checkpointsIn, verifierFrom } from "../../src/audit/files.ts";
import { verifyLog } from "../../src/audit/verify.ts";
import { storedLines } from "../../src/store/offline.ts";
import { writeAcceptFile, waitUntilAccepted } from "../support/accept-audit-log.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ask, idOf, until } from "../support/scenario-steps.ts";
import { saysOf } from "../support/chat.ts";
import { ana, ben, finn, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

/** What the bot says to a change now. */
async function saysTo(town: TestEnv, command: string): Promise<string> {
  const before = town.slack.ephemerals(ana).length;
  await town.slack.as(ana).command("#payments", "/ops", command);
  const answer = await town.slack.waitUntil(() => town.slack.ephemerals(ana)[before], `an answer to ${command}`);
  return answer.text + JSON.stringify(answer.blocks);
}

test("a restored backup changes nothing until a person accepts it, and what ran after it does not run again", async (t) => {
  const clock = new JumpClock();
  const town = await startTestEnv(t);
  const data = join(town.directory, "data");
  const backup = join(town.directory, "backup");
  await town.startBot({ clock });
  const card = await ask(town, "rollback checkout because it crashes", "checkout");
  await town.vote(ben, card, "approve");
  // An update that is still unsent in the backup would rewrite the card after the restore.
  await town.card(({ ts, blocks }) => ts === card.ts && JSON.stringify(blocks).includes("Take my vote back"));
  await town.stopBot();
  cpSync(data, backup, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  await town.startBot({ clock });
  await town.vote(finn, card, "approve");
  await until(town, card, "is done and verified");
  assert.equal(writesOf(town.cluster).length, 1);
  await town.stopBot();
  rmSync(data, { recursive: true });
  renameSync(backup, data);

  await town.startBot({ clock });
  const refusal = await saysTo(town, "restart checkout because it hangs");
  assert.match(
    refusal,
    /All changes are refused: the audit log is shorter than its last signed checkpoint \(\d+ entries\)/,
  );
  assert.match(await saysTo(town, "status checkout"), /checkout/, "who asks is answered");
  writeAcceptFile(town, refusal);
  await waitUntilAccepted(town, clock);
  const hand = setInterval(() => clock.jump(5_000), 50);
  const anew = await town
    .card((message) => message.ts !== card.ts && saysOf(idOf(card), "waits to be approved")(message))
    .finally(() => clearInterval(hand));
  const standing = town.slack.messages(card.channel).find((one) => one.ts === card.ts) as Message;
  assert.match(standing.text, /is done and verified/, "what was shown stays");
  await town.vote(finn, anew, "approve");
  const next = await ask(town, "restart checkout because it is to be seen that changes go on", "checkout");
  await town.vote(ben, next, "approve");
  await town.stopBot();
  const rollbacks = writesOf(town.cluster).filter(({ path }) => path.endsWith("/deployments/checkout"));
  assert.ok(rollbacks.length <= 2, "the restart may have run, the rollback has not run again");
  const records = await town.records();
  assert.equal(records.filter(({ code }) => code === "write.done").length, rollbacks.length - 1);
  assert.ok(records.some(({ code, details }) => code === "setting.changed" && details.setting === "audit-log"));
});

test("a new signing key signs the whole log once a person has accepted it; the old checkpoints stay with the old key", async (t) => {
  const clock = new JumpClock();
  const town = await startTestEnv(t);
  const keys = join(town.directory, "data", "keys");
  const old = join(town.directory, "old-key");
  await town.startBot({ clock });
  await ask(town, "rollback checkout because it crashes", "checkout");
  await town.stopBot();
  mkdirSync(old);
  for (const name of ["audit.pem", "audit.vkey"]) renameSync(join(keys, name), join(old, name));
  await assert.rejects(town.startBot({ clock }), /audit\.pem is missing, and the store was written with it/);
  writeFileSync(join(town.directory, "data", "accept-keys"), "accept new audit.pem\n");

  await town.startBot({ clock });
  const refusal = await saysTo(town, "restart checkout because it hangs");
  assert.match(refusal, /the audit log was signed with key .* but the bot's key is/);
  writeAcceptFile(town, refusal);
  await waitUntilAccepted(town, clock);
  // The bot takes the file first, and signs the log again before it changes anything.
  while (/All changes are refused/.test(await saysTo(town, "restart checkout because changes go on"))) await delay(200);
  await town.card(({ text }) => /^Restart checkout.* waits to be approved/.test(text));
  await town.stopBot();

  const checkpoints = join(town.directory, "checkpoints");
  const aside = readdirSync(checkpoints).find((name) => name.startsWith("abandoned-")) ?? "";
  const verdictBy = async (vkey: string, directory: string) => {
    const verifier = await verifierFrom(vkey);
    assert.ok(verifier);
    const lines = storedLines(join(town.directory, "data"));
    return verifyLog({ lines, checkpoints: await checkpointsIn(directory), verifier });
  };
  assert.equal((await verdictBy(join(keys, "audit.vkey"), checkpoints)).ok, true);
  assert.equal((await verdictBy(join(old, "audit.vkey"), join(checkpoints, aside))).ok, true);
  assert.equal((await verdictBy(join(old, "audit.vkey"), checkpoints)).ok, false);
});
