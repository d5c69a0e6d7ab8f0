// F20: kills the bot before, during and after the commit of approved SQL. It commits at most once, and its card is true.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { after, type TestContext, test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { atPort, createDatabase, openClient, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { idOf, requestChange } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  currentText,
  hasEnded,
  hasNoTransaction,
  isWaitingForLock,
  readValue,
  untilTrue,
  withoutTls,
  withWrites,
} from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { type Backend, everyBackend } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { givenSeed } from "./history/random.ts";
import { atLeast, report } from "./history/report.ts";
import { sized } from "./history/size.ts";

interface Kill {
  readonly when: "before" | "after" | "during";
  /** A text in a transaction of the store, or a statement in the database. */
  readonly point: string;
  readonly commits: 0 | 1;
}

const storedId = "Committing transaction";
const kills: readonly Kill[] = [
  { when: "after", point: "execution.claimed", commits: 1 },
  { when: "before", point: "write.intended", commits: 1 },
  { when: "after", point: "write.intended", commits: 0 },
  { when: "during", point: "UPDATE", commits: 0 },
  { when: "before", point: storedId, commits: 0 },
  { when: "after", point: storedId, commits: 0 },
  { when: "before", point: "COMMIT", commits: 0 },
  { when: "during", point: "COMMIT", commits: 1 },
  { when: "after", point: "COMMIT", commits: 1 },
  { when: "before", point: "write.done", commits: 1 },
  { when: "after", point: "write.done", commits: 1 },
  { when: "before", point: "execution.ended", commits: 1 },
];
/** For each backend. */
const miniature = [["before COMMIT", "during COMMIT", "after COMMIT"], ["during UPDATE"], [`after ${storedId}`]];

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  "CREATE TABLE runs (id int, n int); INSERT INTO runs SELECT generate_series(0, 99), 0",
);
let rows = 0;
const commitsOf = async (row: number) => Number(await readValue(shop, `SELECT n FROM runs WHERE id = ${row}`));

for (const [index, backend] of everyBackend.entries())
  test(`F20 on ${backend.name}: SQL whose bot is killed anywhere commits at most once, and its card says which`, async (t) => {
    const chosen = kills.filter(({ when, point }) => sized(true, miniature[index].includes(`${when} ${point}`)));
    const stage = await startStage(t, backend);
    const done = [];
    for (const kill of chosen) done.push({ ...kill, ...(await killedWrite(stage, kill)) });
    const { fleet, opened } = stage;
    await Promise.all(fleet.bots.filter(({ isAlive }) => isAlive).map((bot) => bot.stop()));
    // Counted only now, so that a late commit would show too.
    const log = (await opened.log(fleet.testEnv.directory)).map((line) => JSON.parse(line));
    for (const { when, point, commits, id, row } of done) {
      const ends = log.filter(({ request, code }) => request === id && code === "execution.ended").length;
      assert.deepEqual([await commitsOf(row), ends], [commits, 1], `commits and ends, killed ${when} ${point}`);
    }
    const figures = [atLeast("writes killed, with a true outcome", sized(kills.length, 1), chosen.length)];
    report(t, { part: "F20", backend: backend.name, seed: givenSeed(), figures });
  });

test("F20: a replica that stands still before COMMIT is taken over, and commits nothing when it wakes", async (t) => {
  const { fleet } = await startStage(t, everyBackend.at(-1));
  await fleet.start();
  const { card, row } = await requestWrite(fleet);
  await Promise.all(fleet.bots.map((bot) => bot.arm({ word: storedId, when: "after", times: 1, stands: true })));
  await approveOnce(fleet, card);
  let standing = null;
  await eventually("the pause", () => {
    standing = fleet.bots.find((bot) => bot.isStanding);
    return standing !== undefined;
  });
  for (const bot of fleet.bots) bot.disarm();
  await fleet.goOnUntil("its end", () => hasEnded(currentText(fleet.testEnv, card)));
  assert.match(currentText(fleet.testEnv, card), /Rolled back/);
  standing.signal("SIGCONT");
  await Promise.all(fleet.bots.map((bot) => bot.stop()));
  assert.equal(await commitsOf(row), 0);
});

async function startStage(t: TestContext, backend: Backend) {
  const opened = await backend.open(t);
  const clock = new JumpClock();
  const slack = { clock: { ...systemClock, now: () => clock.now() } };
  const proxy = await startCommitProxy(t);
  const config = withWrites(withoutTls(atPort(shop, proxy.port)));
  const testEnv = await startTestEnv(t, { databaseUrl: opened.databaseUrl, config, slack });
  return { opened, proxy, holder: await openClient(t, shop.appUrl), fleet: new Fleet(t, { testEnv, clock, backend }) };
}

async function requestWrite({ testEnv }: Fleet) {
  const row = rows++;
  const command = `sql shop --max-rows 1 -- UPDATE runs SET n = n + 1 WHERE id = ${row}`;
  return { row, card: await requestChange(testEnv, ana, command) };
}

/** Waits for no answer, since the bot may die first. */
async function approveOnce({ testEnv }: Fleet, card): Promise<void> {
  const { slack } = testEnv;
  for (const _ of slack.modalsOf(ben)) await slack.as(ben).closeModal();
  await testEnv.press(ben, card, "open-approve");
  await slack.waitForModal(ben);
  await slack.as(ben).submit({});
}

async function killedWrite({ fleet, proxy, holder }, { when, point, commits }: Kill) {
  const where = `killed ${when} ${point}`;
  const killAll = () => fleet.bots.forEach((bot) => void bot.kill());
  await fleet.start();
  const { card, row } = await requestWrite(fleet);
  const text = () => currentText(fleet.testEnv, card);
  const isInCommit = when === "during" && point === "COMMIT";
  if (point === "UPDATE") await holder.query(`BEGIN; SELECT FROM runs WHERE id = ${row} FOR UPDATE`);
  else if (isInCommit) await waitForStandby("nobody");
  else if (point === "COMMIT") proxy.atCommit = { when, act: killAll };
  else await Promise.all(fleet.bots.map((bot) => bot.arm({ word: point, when, times: 1 })));
  await approveOnce(fleet, card);
  if (when === "during") {
    await untilTrue(
      shop,
      isInCommit ? "EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep')" : isWaitingForLock,
    );
    killAll();
  }
  // The server ends the statement of a dead bot by itself, though the row is still locked.
  if (point === "UPDATE") await untilTrue(shop, hasNoTransaction).then(() => holder.query("ROLLBACK"));
  await eventually(`the kill, ${where}`, () => fleet.alive < fleet.bots.length);
  for (const bot of fleet.bots) bot.disarm();
  proxy.questions = 0;
  await fleet.goOnUntil(`its end, ${where}`, () => hasEnded(text()) || (isInCommit && proxy.questions >= 2));
  if (isInCommit) {
    assert.ok(!hasEnded(text()), `a transaction in progress has no outcome yet: ${text()}`);
    await waitForStandby("");
    await eventually(`its end, ${where}`, () => hasEnded(text()));
  }
  assert.match(text(), commits === 1 ? /is done.*Committed/s : /Rolled back/, `${where}: ${text()}`);
  return { id: idOf(card), row };
}

/** A commit that waits for a synchronous standby stays in progress. */
async function waitForStandby(name: string): Promise<void> {
  await sql(shop.adminUrl, `ALTER SYSTEM SET synchronous_standby_names = '${name}'`);
  await sql(shop.adminUrl, "SELECT pg_reload_conf()");
  await untilTrue(shop, `current_setting('synchronous_standby_names') = '${name}'`);
}

/** Drops the next COMMIT, or its answer, and calls `act` then. It counts the questions about a transaction. */
async function startCommitProxy(t: TestContext) {
  const proxy = { port: 0, questions: 0, atCommit: null as { when: string; act: () => void } | null };
  const listener = createServer((client) => {
    const upstream = connect(server.port, "127.0.0.1");
    const close = () => [client, upstream].forEach((socket) => void socket.destroy());
    for (const socket of [client, upstream]) socket.on("error", close).on("close", close);
    let onAnswer = (bytes: Buffer): unknown => client.write(bytes);
    upstream.on("data", (bytes) => onAnswer(bytes));
    client.on("data", (bytes: Buffer) => {
      if (bytes.includes("pg_xact_status")) proxy.questions += 1;
      const armed = bytes.includes("*/ COMMIT") ? proxy.atCommit : null;
      if (armed === null) return void upstream.write(bytes);
      proxy.atCommit = null;
      if (armed.when === "before") return armed.act();
      onAnswer = armed.act;
      upstream.write(bytes);
    });
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  t.after(() => void listener.close());
  proxy.port = (listener.address() as AddressInfo).port;
  return proxy;
}
