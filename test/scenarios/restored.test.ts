// Tests a restored backup and a new signing key as docs/operate/accept.md describes them.
// Reads continue, changes wait for a person, and nothing runs twice.
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import type { Message } from "../../demo/slack/records.ts";
import { loadVerifier, readCheckpoints } from "../../src/audit/files.ts";
import { verifyLog } from "../../src/audit/verify.ts";
import { storedLines } from "../../src/store/offline.ts";
import { waitUntilAccepted, writeAcceptFile } from "../support/accept-audit-log.ts";
import { saysOf } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ask, idOf, until } from "../support/scenario-steps.ts";
import { ana, ben, finn, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

/** What the bot says to a change now. */
async function saysTo(testEnv: TestEnv, command: string): Promise<string> {
  const before = testEnv.slack.ephemerals(ana).length;
  await testEnv.slack.as(ana).command("#payments", "/ops", command);
  const answer = await testEnv.slack.waitUntil(() => testEnv.slack.ephemerals(ana)[before], `an answer to ${command}`);
  return answer.text + JSON.stringify(answer.blocks);
}

test("a restored backup changes nothing until a person accepts it, and what ran after it does not run again", async (t) => {
  const clock = new JumpClock();
  const testEnv = await startTestEnv(t);
  const data = join(testEnv.directory, "data");
  const backup = join(testEnv.directory, "backup");
  await testEnv.startBot({ clock });
  const card = await ask(testEnv, "rollback checkout because it crashes", "checkout");
  await testEnv.vote(ben, card, "approve");
  // An update that is still unsent in the backup would rewrite the card after the restore.
  await testEnv.card(({ ts, blocks }) => ts === card.ts && JSON.stringify(blocks).includes("Take my vote back"));
  await testEnv.stopBot();
  cpSync(data, backup, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  await testEnv.startBot({ clock });
  await testEnv.vote(finn, card, "approve");
  await until(testEnv, card, "is done and verified");
  assert.equal(writesOf(testEnv.cluster).length, 1);
  await testEnv.stopBot();
  rmSync(data, { recursive: true });
  renameSync(backup, data);

  await testEnv.startBot({ clock });
  const refusal = await saysTo(testEnv, "restart checkout because it hangs");
  assert.match(
    refusal,
    /All changes are refused: the audit log is shorter than its last signed checkpoint \(\d+ entries\)/,
  );
  assert.match(await saysTo(testEnv, "status checkout"), /checkout/, "who asks is answered");
  writeAcceptFile(testEnv, refusal);
  await waitUntilAccepted(testEnv, clock);
  const hand = setInterval(() => clock.jump(5_000), 50);
  const anew = await testEnv
    .card((message) => message.ts !== card.ts && saysOf(idOf(card), "waits to be approved")(message))
    .finally(() => clearInterval(hand));
  const standing = testEnv.slack.messages(card.channel).find((one) => one.ts === card.ts) as Message;
  assert.match(standing.text, /is done and verified/, "what was shown stays");
  await testEnv.vote(finn, anew, "approve");
  await testEnv.vote(ben, anew, "approve");
  await until(testEnv, anew, /already done|was cancelled|failed/);
  const next = await ask(testEnv, "restart checkout because it is to be seen that changes go on", "checkout");
  await testEnv.vote(ben, next, "approve");
  await testEnv.stopBot();
  const rollbacks = writesOf(testEnv.cluster).filter(({ path }) => path.endsWith("/deployments/checkout"));
  assert.ok(rollbacks.length <= 2, "the restart may have run, the rollback has not run again");
  const records = await testEnv.records();
  assert.equal(records.filter(({ code }) => code === "write.done").length, rollbacks.length - 1);
  assert.ok(records.some(({ code, details }) => code === "setting.changed" && details.setting === "audit-log"));
});

test("a new signing key signs the whole log once a person has accepted it; the old checkpoints stay with the old key", async (t) => {
  const clock = new JumpClock();
  const testEnv = await startTestEnv(t);
  const keys = join(testEnv.directory, "data", "keys");
  const old = join(testEnv.directory, "old-key");
  await testEnv.startBot({ clock });
  await ask(testEnv, "rollback checkout because it crashes", "checkout");
  await testEnv.stopBot();
  mkdirSync(old);
  for (const name of ["audit.pem", "audit.vkey"]) renameSync(join(keys, name), join(old, name));
  await assert.rejects(testEnv.startBot({ clock }), /audit\.pem is missing, and the store was written with it/);
  writeFileSync(join(testEnv.directory, "data", "accept-keys"), "accept new audit.pem\n");

  await testEnv.startBot({ clock });
  const refusal = await saysTo(testEnv, "restart checkout because it hangs");
  assert.match(refusal, /the audit log was signed with key .* but the bot's key is/);
  writeAcceptFile(testEnv, refusal);
  await waitUntilAccepted(testEnv, clock);
  // The bot takes the file first, and signs the log again before it changes anything.
  while (/All changes are refused/.test(await saysTo(testEnv, "restart checkout because changes go on")))
    await delay(200);
  await testEnv.card(({ text }) => /^Restart checkout.* waits to be approved/.test(text));
  await testEnv.stopBot();

  const checkpoints = join(testEnv.directory, "checkpoints");
  const aside = readdirSync(checkpoints).find((name) => name.startsWith("abandoned-")) ?? "";
  const verdictBy = async (vkey: string, directory: string) => {
    const verifier = await loadVerifier(vkey);
    assert.ok(verifier);
    const lines = storedLines(join(testEnv.directory, "data"));
    return verifyLog({ lines, checkpoints: await readCheckpoints(directory), verifier });
  };
  assert.equal((await verdictBy(join(keys, "audit.vkey"), checkpoints)).ok, true);
  assert.equal((await verdictBy(join(old, "audit.vkey"), join(checkpoints, aside))).ok, true);
  assert.equal((await verdictBy(join(old, "audit.vkey"), checkpoints)).ok, false);
});
