// Tests that two replicas on PostgreSQL store a return before its change, and run it once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { freshDatabase, sql } from "../postgres/fresh.ts";
import { startReplica } from "../postgres/replicas.ts";
import { approve, idOf, oneApproval, requestChange, sendCommand } from "../support/chat.ts";
import { faultOnce, isWriteTo } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { cardSaying, seedHealthy, writtenTo } from "../support/undo-if-worse.ts";

test("Guarantee (execution): A return is stored before its change is sent, and is recorded and written once by two replicas", async (t) => {
  const url = await freshDatabase(t);
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await seedHealthy(testEnv, "timed");
  const replicas = [await startReplica(testEnv, url, "data"), await startReplica(testEnv, url, "data2")];
  t.after(() => Promise.all(replicas.map(({ bot }) => bot.stop())));
  await testEnv.slack.waitForConnections(2);
  /** Answers the query while the cluster holds the next write. */
  const atNextWrite = async (query: string) => {
    const [arrived, held] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    faultOnce(testEnv.cluster, isWriteTo("timed"), { heldUntil: held.promise }, arrived.resolve);
    await arrived.promise;
    return sql(url, query).finally(held.resolve);
  };

  const card = await requestChange(testEnv, ana, "scale shop/timed 3 for 1h");
  const stored = atNextWrite("SELECT id FROM timed_edits");
  await approve(testEnv, ben, card);
  assert.deepEqual(await stored, [{ id: idOf(card) }]);
  await cardSaying(testEnv, card, /Done and verified/);
  const recorded = atNextWrite("SELECT request FROM audit WHERE code = 'undo.intended' AND user_id IS NULL");
  for (const user of [ana, ben]) await sendCommand(testEnv, user, `cancel ${idOf(card)}`);
  assert.deepEqual(await recorded, [{ request: idOf(card) }]);
  await cardSaying(testEnv, card, /Returned and verified/);
  await Promise.all(replicas.map(({ bot }) => bot.stop()));
  assert.deepEqual(writtenTo(testEnv, "timed"), ["3", "2"]);
  assert.deepEqual(await sql(url, "SELECT id FROM timed_edits"), []);
  assert.deepEqual(
    replicas.flatMap(({ faults }) => faults.filter((line) => line.startsWith("error"))),
    [],
  );
});
