// F20: kills the bot in the middle of a write in batches. The next process continues it, and each row changes once.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { createDatabase, openClient, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, requestChange } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { withBatches } from "../support/sql-batches.ts";
import { currentText, hasEnded, isWaitingForLock, readValue, untilTrue } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { everyBackend } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { givenSeed } from "./history/random.ts";
import { atLeast, report } from "./history/report.ts";
import { sized } from "./history/size.ts";

/** It is stored with the third batch, before its COMMIT. */
const thirdBatch = "changed in 2 batches";
const kills = [
  { when: "during", word: "UPDATE" },
  { when: "after", word: thirdBatch },
  { when: "before", word: thirdBatch },
  { when: "before", word: "write.done" },
] as const;

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  "CREATE TABLE runs (id int PRIMARY KEY, n int); INSERT INTO runs SELECT generate_series(1, 50), 0",
);

for (const backend of sized(everyBackend, everyBackend.slice(0, 1)))
  test(`F20 on ${backend.name}: batches whose bot is killed go on, and each row changes once`, async (t) => {
    const { databaseUrl } = await backend.open(t);
    const clock = new JumpClock();
    const slack = { clock: { ...systemClock, now: () => clock.now() } };
    const testEnv = await startTestEnv(t, { databaseUrl, config: withBatches(shop), slack });
    const fleet = new Fleet(t, { testEnv, clock, backend });
    const holder = await openClient(t, shop.appUrl);
    const chosen = sized(kills, kills.slice(0, 2));
    for (const { when, word } of chosen) {
      const where = `killed ${when} ${word}`;
      await sql(shop.appUrl, "UPDATE runs SET n = 0");
      await fleet.start();
      await holder.query("BEGIN; SELECT FROM runs WHERE id = 25 FOR UPDATE");
      const card = await requestChange(testEnv, ana, "sql shop --batch 10 --max-rows 50 -- UPDATE runs SET n = n + 1");
      await approve(testEnv, ben, card);
      await untilTrue(shop, isWaitingForLock);
      for (const bot of fleet.bots) await (when === "during" ? bot.kill() : bot.arm({ word, when, times: 1 }));
      await holder.query("ROLLBACK");
      await eventually(`the kill, ${where}`, () => fleet.alive < fleet.bots.length);
      for (const bot of fleet.bots) bot.disarm();
      assert.equal(await readValue(shop, "SELECT sum(n) FROM runs"), word === "write.done" ? "50" : "20", where);
      await fleet.goOnUntil(`its end, ${where}`, () => hasEnded(currentText(testEnv, card)));
      assert.match(currentText(testEnv, card), /is done.*Committed 5 batches\. It changed 50 rows/s);
      assert.equal(await readValue(shop, "SELECT count(*) FROM runs WHERE n = 1"), "50", where);
    }
    await Promise.all(fleet.bots.filter(({ isAlive }) => isAlive).map((bot) => bot.stop()));
    const figures = [atLeast("backfills killed, with each row changed once", sized(kills.length, 1), chosen.length)];
    report(t, { part: "F20", backend: backend.name, seed: givenSeed(), figures });
  });
