// F20: kills the bot after the commit of a write, and during its undo. The saved rows survive until their time is over.
import assert from "node:assert/strict";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { after, test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { dumpRows } from "../integrations/postgres/undo/stage.ts";
import { createDatabase, openClient, startDatabaseServer } from "../postgres/databases.ts";
import { idOf, requestChange, sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  currentText,
  hasEnded,
  hasNoTransaction,
  isWaitingForLock,
  untilTrue,
  withWrites,
} from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { backends } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { sized } from "./history/size.ts";

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  "CREATE TABLE runs (id int PRIMARY KEY, n int); INSERT INTO runs SELECT generate_series(1, 9), 0",
);
const script = "UPDATE runs SET n = 1 WHERE id < 3; DELETE FROM runs WHERE id = 5; INSERT INTO runs VALUES (10, 0)";
const afterCommit = { word: "write.done", when: "before", times: 1 };
const beforeCommit = { word: "Committing transaction", when: "after", times: 1 };

test("F20: an undo whose bot is killed restores all rows or none, and its card says which", async (t) => {
  const clock = new JumpClock();
  const config = withWrites({ ...shop, entry: { ...shop.entry, undo: { keepFor: "1h" } } });
  const slack = { clock: { ...systemClock, now: () => clock.now() } };
  const testEnv = await startTestEnv(t, { databaseUrl: null, config, slack });
  const fleet = new Fleet(t, { testEnv, clock, backend: backends[0] });
  const holder = await openClient(t, shop.appUrl);
  const original = await dumpRows(shop, "runs");
  await fleet.start();

  const write = await runKilled(fleet, `sql shop --rows 4 -- ${script}`, { point: afterCommit });
  assert.match(write.text, /is done.*Its rows are saved/s);
  const undo = `undo ${write.id}`;
  // Its last part waits for this key, when the other rows are restored already.
  await holder.query("BEGIN; INSERT INTO runs VALUES (5, 5)");
  const meanwhile = async () => {
    await untilTrue(shop, isWaitingForLock);
    fleet.bots[0].kill();
    await untilTrue(shop, hasNoTransaction);
    await holder.query("ROLLBACK");
  };
  for (const kill of [{ meanwhile }, ...sized([{ point: beforeCommit }], [])]) {
    const { text, rows } = await runKilled(fleet, undo, kill);
    assert.deepEqual([/Rolled back/.test(text), rows], [true, write.rows], text);
  }
  const { text, rows } = await runKilled(fleet, undo, { point: afterCommit });
  assert.deepEqual([/is done.*Committed/s.test(text), rows], [true, original], text);
  assert.match(await sendCommand(testEnv, ana, undo), /already undone/);

  fleet.leap(3_600_000);
  await fleet.bots[0].stop();
  await fleet.start();
  assert.match(await sendCommand(testEnv, ana, undo), /are gone/);
  await fleet.bots[0].stop();
  using store = new DatabaseSync(join(testEnv.directory, "data", "store.db"));
  assert.deepEqual(store.prepare("SELECT request FROM saved_rows").all(), []);
});

async function runKilled(fleet: Fleet, command: string, kill: { point?: object; meanwhile?: () => Promise<void> }) {
  const { testEnv, bots } = fleet;
  const { slack } = testEnv;
  const card = await requestChange(testEnv, ana, command);
  if (kill.point !== undefined) await bots[0].arm(kill.point);
  // The bot may die before it answers the form.
  for (const _ of slack.modalsOf(ben)) await slack.as(ben).closeModal();
  await testEnv.press(ben, card, "open-approve");
  await slack.waitForModal(ben);
  await slack.as(ben).submit({});
  await kill.meanwhile?.();
  await eventually("the kill", () => fleet.alive === 0);
  bots[0].disarm();
  await fleet.goOnUntil("its end", () => hasEnded(currentText(testEnv, card)));
  return { id: idOf(card), text: currentText(testEnv, card), rows: await dumpRows(shop, "runs") };
}
