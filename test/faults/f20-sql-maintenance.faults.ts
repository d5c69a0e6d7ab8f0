// F20: kills the bot while it builds an index. The next process sends nothing, and its card says what the catalog does.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { openClient, startDatabaseServer } from "../postgres/databases.ts";
import { approve, requestChange } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { createMaintained, indexState, withMaintenance } from "../support/sql-maintenance.ts";
import { currentText, hasEnded, hasNoTransaction, isWaitingForLock, untilTrue } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { everyBackend } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { givenSeed } from "./history/random.ts";
import { atLeast, report } from "./history/report.ts";

const server = await startDatabaseServer({ after });
const shop = await createMaintained(server, "shop", "CREATE TABLE runs (n int); INSERT INTO runs VALUES (1)");

test("F20: an index whose bot is killed goes on, and the catalog decides its outcome", async (t) => {
  const [backend] = everyBackend;
  const { databaseUrl } = await backend.open(t);
  const clock = new JumpClock();
  const slack = { clock: { ...systemClock, now: () => clock.now() } };
  const testEnv = await startTestEnv(t, { databaseUrl, config: withMaintenance(shop), slack });
  const fleet = new Fleet(t, { testEnv, clock, backend });
  const holder = await openClient(t, shop.appUrl);
  let kills = 0;
  const killDuring = async (statement: string) => {
    await holder.query("BEGIN; INSERT INTO runs VALUES (1)");
    const card = await requestChange(testEnv, ana, `sql shop -- ${statement}`);
    await approve(testEnv, ben, card);
    await untilTrue(shop, isWaitingForLock);
    await Promise.all(fleet.bots.map((bot) => bot.kill()));
    await eventually("the kill", () => fleet.alive === 0);
    kills += 1;
    return () => currentText(testEnv, card);
  };
  await fleet.start();

  const goesOn = await killDuring("CREATE INDEX CONCURRENTLY goes_on ON runs (n)");
  await fleet.goOnUntil("its blocker", () => fleet.alive > 0 && goesOn().includes(`session ${holder.processID}`));
  await holder.query("COMMIT");
  await fleet.goOnUntil("its end", () => hasEnded(goesOn()));
  assert.match(goesOn(), /is done.*interrupted.*shows public.goes_on as built and valid/s);
  assert.equal(await indexState(shop, "goes_on"), "valid");

  const fails = await killDuring("CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS fails ON runs (n)");
  await holder.query("COMMIT");
  await untilTrue(shop, hasNoTransaction);
  await fleet.goOnUntil("its end", () => hasEnded(fails()));
  assert.match(fails(), /failed.*interrupted.*Left invalid: public.fails/s);
  assert.equal(await indexState(shop, "fails"), "invalid");

  const figures = [atLeast("indexes killed, with a true outcome", 2, kills)];
  report(t, { part: "F20", backend: backend.name, seed: givenSeed(), figures });
});
