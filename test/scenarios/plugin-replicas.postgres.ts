// Tests a plugin's changes on two replicas that share one store.
import assert from "node:assert/strict";
import { test } from "node:test";
import { freshDatabase, sql } from "../postgres/fresh.ts";
import { startReplica } from "../postgres/replicas.ts";
import { approve, idOf, requestChange, waitForCardText } from "../support/chat.ts";
import { installLamps, lampsPlugin } from "../support/lamps-plugin.ts";
import { installQuota, jobTicket } from "../support/quota-plugin.ts";
import { until } from "../support/scenario-steps.ts";
import { ana, ben, finn, startTestEnv } from "../support/test-env.ts";

test("two replicas apply a plugin's change once, also if one of them stops between the votes", async (t) => {
  const url = await freshDatabase(t);
  const testEnv = await startTestEnv(t);
  const plugin = lampsPlugin();
  installLamps(testEnv.configFile, plugin);
  const one = await startReplica(testEnv, url, "data");
  const two = await startReplica(testEnv, url, "data2");
  t.after(() => Promise.all([one.bot.stop(), two.bot.stop()]));
  await testEnv.slack.waitForConnections(2);
  const hall = await requestChange(testEnv, ana, "lamps light hall because it is dark");
  const attic = await requestChange(testEnv, ana, "lamps light attic because it is dark");
  await Promise.all([ben, finn].map((voter) => approve(testEnv, voter, hall)));
  await waitForCardText(testEnv, hall, /is done and verified/);

  await approve(testEnv, ben, attic);
  await one.bot.stop();
  await approve(testEnv, finn, attic);
  await waitForCardText(testEnv, attic, /is done and verified/);
  await two.bot.stop();
  assert.deepEqual(plugin.state.lit, ["hall", "attic"]);
  const claims = await sql(url, "SELECT request FROM audit WHERE code = 'execution.claimed' ORDER BY seq");
  assert.deepEqual(
    claims.map(({ request }) => request),
    [hall, attic].map(idOf),
  );
  assert.deepEqual(
    [...one.faults, ...two.faults].filter((line) => line.startsWith("error")),
    [],
  );
});

test("another replica verifies with what apply learned", async (t) => {
  const url = await freshDatabase(t);
  const testEnv = await startTestEnv(t);
  const { state } = await installQuota(t, testEnv.configFile);
  const one = await startReplica(testEnv, url, "data");
  t.after(() => one.bot.stop());
  const card = await requestChange(testEnv, ana, "quota reindex acme because it is stale");
  for (const voter of [ben, finn]) await approve(testEnv, voter, card);
  await until(testEnv, card, "Job 1 is running");
  assert.ok(!JSON.stringify(await sql(url, "SELECT * FROM requests")).includes(jobTicket));

  const two = await startReplica(testEnv, url, "data2");
  t.after(() => two.bot.stop());
  await one.bot.stop();
  state.job = "done";
  await waitForCardText(testEnv, card, /is done and verified/);
  await two.bot.stop();
  assert.equal(state.jobCount, 1);
  assert.deepEqual(await sql(url, "SELECT id FROM requests WHERE secret IS NOT NULL"), []);
});
