// Tests that an old replica leaves work that it does not understand to newer replicas during an upgrade.
import assert from "node:assert/strict";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { idOf, until } from "../support/story.ts";
import { approve, ask, cardSays, oneApproval } from "../support/talk.ts";
import { ana, ben, startTown, type Town, writesOf } from "../support/town.ts";

/** As if a version with another meaning of the verb had planned it. */
function planned({ directory }: Town, schema: number): void {
  const database = new DatabaseSync(join(directory, "data", "store.db"));
  database.prepare("UPDATE requests SET body = json_set(body, '$.plan.schema', ?)").run(schema);
  database.close();
}

test("what a newer version planned waits for it, and is neither done nor given up here", async (t) => {
  const town = await startTown(t, { config: oneApproval });
  await town.startBot();
  const card = await ask(town, ana, "restart cart because it hangs");
  await town.stopBot();
  planned(town, 2);
  await town.startBot();
  await approve(town, ben, card);
  await until(town, card, "aiting for a replica of another version");
  assert.equal(writesOf(town.cluster).length, 0);
  await town.stopBot();
  planned(town, 1);
  await town.startBot();
  await cardSays(town, card, /is done and verified/);
  assert.ok(writesOf(town.cluster).every(({ userAgent }) => userAgent.includes(idOf(card))));
});
