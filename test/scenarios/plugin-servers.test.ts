// Tests a plugin for an ordinary server through the whole bot: its job across a restart, and the approval of its POSTs.
import assert from "node:assert/strict";
import { globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { parseDocument } from "yaml";
import { runDoctor } from "../../src/cli/doctor.ts";
import { approve, idOf, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { pressLabel, waitForEphemeral } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { installQuota, jobTicket } from "../support/quota-plugin.ts";
import { until, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

test("Guarantee (plugins): What apply learned reaches verify after a restart, and is nowhere in clear", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { state } = await installQuota(t, testEnv.configFile);
  const logged: unknown[] = [];
  const note = (...entry: unknown[]): void => void logged.push(entry);
  const log = { debug: note, info: note, warn: note, error: note };
  await testEnv.startBot({ log });
  assert.match(await sendCommand(testEnv, ana, "quota ping"), /It says ok/);

  const set = await requestChange(testEnv, ana, "quota set acme 200 because it grows");
  await approve(testEnv, ben, set);
  await until(testEnv, set, "is done and verified");
  await waitForEphemeral(testEnv, ana, /limit: 200 → 100/, () => pressLabel(testEnv, ana, set, "Plan the undo"));

  const reindex = await requestChange(testEnv, ana, "quota reindex acme because it is stale");
  await approve(testEnv, ben, reindex);
  await until(testEnv, reindex, "Job 1 is running");
  const details = await sendCommand(testEnv, ana, `request ${idOf(reindex)}`);
  await testEnv.stopBot();
  const files = globSync(`${testEnv.directory}/**/*`).filter((file) => statSync(file).isFile());
  for (const file of files) assert.ok(!readFileSync(file, "latin1").includes(jobTicket), file);

  state.job = "done";
  const clock = new JumpClock();
  await testEnv.startBot({ clock, log });
  await withFastTime(clock, until(testEnv, reindex, "is done and verified"));
  await testEnv.stopBot();
  assert.equal(state.jobCount, 1);
  const shown = [details, testEnv.slack.messages(reindex.channel), await testEnv.records(), logged];
  assert.ok(!JSON.stringify(shown).includes(jobTicket));
});

test("Guarantee (plugins): A read POSTs to a path only after approvers saw it in the entry", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { server } = await installQuota(t, testEnv.configFile);
  const withPath = readFileSync(testEnv.configFile, "utf8");
  const withoutPath = parseDocument(withPath);
  withoutPath.deleteIn(["plugins", 0, "readOnlyPosts"]);
  writeFileSync(testEnv.configFile, String(withoutPath));
  const restarted = Promise.withResolvers<void>();
  let starts = 0;
  const note = (message: string): void => {
    if (message === "countersign is listening" && ++starts === 2) restarted.resolve();
  };
  await testEnv.startBot({ log: { debug: note, info: note, warn: note, error: note } });

  writeFileSync(testEnv.configFile, withPath);
  const card = await requestChange(testEnv, ana, "policy apply because we search");
  assert.match(await waitForCardText(testEnv, card, /waits/), /You vouch that a POST to \/search only reads/);
  assert.match(await sendCommand(testEnv, ana, "quota search ac"), /may not POST to that path/);
  assert.equal(server.calls.length, 0);
  const findings: string[] = [];
  const write = (text: string): void => void findings.push(text);
  await runDoctor({ file: testEnv.configFile, env: {}, write, uses: "file", skip: ["clusters", "directories"] });
  assert.match(findings.join(""), /POST to \/search, which its entry does not list/);

  await approve(testEnv, ben, card);
  await restarted.promise;
  assert.match(await sendCommand(testEnv, ana, "quota search ac"), /1 tenants/);
});
