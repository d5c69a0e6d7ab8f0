// Tests that an old replica leaves work that it does not understand to newer replicas during an upgrade.
import assert from "node:assert/strict";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { idOf, until } from "../support/scenario-steps.ts";
import { approve, requestChange, waitForCardText, oneApproval } from "../support/chat.ts";
import { ana, ben, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

/** As if a version with another meaning of the verb had planned it. */
function planned({ directory }: TestEnv, schema: number): void {
  const database = new DatabaseSync(join(directory, "data", "store.db"));
  database.prepare("UPDATE requests SET body = json_set(body, '$.plan.schema', ?)").run(schema);
  database.close();
}

test("what a newer version planned waits for it, and is neither done nor given up here", async (t) => {
  const town = await startTestEnv(t, { config: oneApproval });
  await town.startBot();
  const card = await requestChange(town, ana, "restart cart because it hangs");
  await town.stopBot();
  planned(town, 2);
  await town.startBot();
  await approve(town, ben, card);
  await until(town, card, "aiting for a replica of another version");
  assert.equal(writesOf(town.cluster).length, 0);
  await town.stopBot();
  planned(town, 1);
  await town.startBot();
  await waitForCardText(town, card, /is done and verified/);
  assert.ok(writesOf(town.cluster).every(({ userAgent }) => userAgent.includes(idOf(card))));
});
