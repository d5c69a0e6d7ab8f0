// Tests pruning in a whole bot: old content is erased, people are told about it, and the audit log still verifies.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { isOnDisk } from "../audit/pruning-fixture.ts";
import { runCli } from "../cli/capture.ts";
import {
  approve,
  idOf,
  oneApproval,
  requestChange,
  requestIn,
  saysOf,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { errorsOf, seedDeployment, waitForFirstRevision } from "../support/scenario-steps.ts";
import { ana, ben, eve, startTestEnv } from "../support/test-env.ts";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const reason = "it leaks since the moon rose";

test("a request and its records lose their words when their time is over, and what was proved stays proved", async (t) => {
  const clock = new JumpClock();
  const archive = mkdtempSync(join(tmpdir(), "countersign-archive-"));
  const retention = `retention: { requests: 30d, records: 60d, archive: ${JSON.stringify(archive)} }`;
  const testEnv = await startTestEnv(t, { config: (text) => `${oneApproval(text)}\n${retention}\n` });
  seedDeployment(testEnv.cluster, "one");
  await waitForFirstRevision(testEnv.cluster, "one");
  const [data, proofs] = [join(testEnv.directory, "data"), join(testEnv.directory, "proofs")];
  const cli = (...words: readonly string[]) => runCli(["audit", ...words, "--config", testEnv.configFile]);
  await testEnv.startBot({ clock });
  const card = await requestChange(testEnv, ana, `restart shop/one because ${reason}`);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  const id = idOf(card);
  assert.equal((await cli("prove", id, "--out", proofs)).code, 0);
  const halted = requestIn(await sendCommand(testEnv, eve, "halt because we look at something"));
  await testEnv.slack.waitForMessage(saysOf(halted, "is done and verified"), 60_000);
  await testEnv.stopBot();

  clock.jump(61 * dayMs);
  await testEnv.startBot({ clock });
  assert.match((await cli("prune", "--dry-run")).out, /^Nothing was pruned: all changes are halted/);
  const unhalt = await requestChange(testEnv, ana, "unhalt because it is found");
  await approve(testEnv, ben, unhalt);
  await waitForCardText(testEnv, unhalt, /is done and verified/);
  assert.match(
    (await cli("prune", "--dry-run")).out,
    /would delete the documents of [1-9]\d* requests, the content of [1-9]\d* audit log entries and [1-9]/,
  );
  await testEnv.idle();
  assert.ok(isOnDisk(data, reason));
  clock.jump(2 * hourMs);
  await testEnv.slack.waitUntil(() => (isOnDisk(data, reason) ? undefined : true), "the words to go", 60_000);

  const told = await sendCommand(testEnv, ana, `request ${id}`);
  assert.match(told, new RegExp(`${id} \\(restart, done\\) was requested on .*ended on.*deleted its content on`));
  assert.match(told, /Archive copy: \d+-[0-9a-f]{12}\.requests\.jsonl/);
  assert.match(await sendCommand(testEnv, ana, `why ${id}`), /\(restart, done\) was requested on/);
  assert.match(await sendCommand(testEnv, ana, `audit ${id}`), /\(restart, done\) was requested on/);
  await testEnv.stopBot();
  const verified = await cli("verify");
  assert.equal(verified.code, 0, verified.out);
  assert.match(verified.out, /^\d+ entries are intact and [1-9]\d* were pruned by (2 |entry)/);
  const restored = await cli("verify", "--archive", archive);
  assert.equal(restored.code, 0, restored.out);
  assert.match(restored.out, /^\d+ entries are intact, and \d+ signed checkpoints cover/);
  assert.ok(isOnDisk(archive, reason));
  const records = readdirSync(proofs).filter((name) => name.endsWith(".json"));
  assert.ok(records.length > 4);
  for (const name of records) {
    const proof = join(proofs, name.replace(/\.json$/, ".tlog-proof"));
    const checked = await cli("check-proof", proof, join(proofs, name));
    assert.equal(checked.code, 0, checked.out);
  }
  const none = await cli("prove", id, "--out", join(testEnv.directory, "again"));
  assert.match(none.out, /has no entry about r-\w+; \d+ entries were pruned: name the archive/);
  assert.equal((await cli("prove", id, "--out", join(testEnv.directory, "again"), "--archive", archive)).code, 0);
  const replayed = await runCli(["policy", "replay", testEnv.configFile]);
  assert.match(replayed.out, /^[1-9]\d* pruned entries may be from that time. They can't be replayed\.$/m);
  assert.deepEqual(errorsOf(testEnv), []);
});
