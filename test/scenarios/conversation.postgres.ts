// Tests that replicas share what “it” means through PostgreSQL.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../cluster/until.ts";
import { freshDatabase, sql } from "../postgres/fresh.ts";
import { startReplica } from "../postgres/replicas.ts";
import { sendCommand } from "../support/chat.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("a replica offers the target that another one was told last, by a read or by a change", async (t) => {
  const url = await freshDatabase(t);
  const testEnv = await startTestEnv(t);
  const first = await startReplica(testEnv, url, "data");
  t.after(() => first.bot.stop());
  await testEnv.slack.waitForConnections(1);
  await sendCommand(testEnv, ana, "history cart");
  const stored = async () => (await sql(url, "SELECT id FROM checks WHERE reader = 'conversation'"))[0];
  await until({ what: "the stored line", withinMs: 30_000 }, stored);
  await first.bot.stop();
  const second = await startReplica(testEnv, url, "second");
  t.after(() => second.bot.stop());
  await testEnv.slack.waitForConnections(1);
  assert.match(await sendCommand(testEnv, ana, "restart it"), /restart production:shop\/statefulset\/cart/);
  await sendCommand(testEnv, ana, "rollback checkout because it crashes");
  assert.match(await sendCommand(testEnv, ana, "scale it to 6"), /scale production:shop\/deployment\/checkout 6/);
  await second.bot.stop();
  assert.deepEqual([...first.faults, ...second.faults], []);
});
