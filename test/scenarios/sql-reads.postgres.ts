// Tests approved reads with the whole bot, on the real PostgreSQL. Every stored value has a word that must not spread.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { inspect } from "node:util";
import { parse, stringify } from "yaml";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import {
  approve,
  idOf,
  messageText,
  requestChange,
  requestIn,
  saysOf,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { readCsv } from "../support/csv.ts";
import { declareIncident, lineOf, waitForPost } from "../support/incidents.ts";
import { longPause } from "../support/pause.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, chloe, slackViolationsOf, startTestEnv } from "../support/test-env.ts";

const marker = "tangerine";
const server = await startDatabaseServer({ after });
const tables = `CREATE TABLE orders AS SELECT id, '${marker} <!channel> ' || id AS note FROM generate_series(1, 500) id`;
const shop = await createDatabase(server, "shop", tables);
const byLead = { count: 1, from: "payments-leads" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "reads", when: { sql: "read" }, approvals: byLead },
  { name: "writes", when: { sql: "write" }, limits: { rows: 3 }, approvals: byLead },
];
const sections = {
  databases: [shop.entry],
  policy: { rules },
  limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
};
const testEnv = await startTestEnv({ after }, { config: (text) => stringify({ ...parse(text), ...sections }) });
const { slack } = testEnv;
const logged: unknown[] = [];
const keep = (...line: unknown[]) => void logged.push(line);
const log = { debug: keep, info: keep, warn: keep, error: keep };
await testEnv.startBot({ log, pace: noRateLimit });

const say = (text: string, user = ana) => sendCommand(testEnv, user, text);

async function approved(words: string) {
  const card = await requestChange(testEnv, ana, `sql shop ${words}`);
  await approve(testEnv, ben, card);
  return card;
}

const outputOf = (id: string, user = ana) =>
  slack.waitUntil(
    () => slack.directMessages(user).find(({ text }) => text === `Output of ${id}`),
    `the output of ${id}`,
    60_000,
  );
const csvOf = (id: string) =>
  slack.waitUntil(() => {
    const files = slack.directMessages(ana).flatMap((message) => message.files.map(slack.file));
    return files.find(({ name }) => name === `${id}.csv`)?.content;
  }, `the file of ${id}`);

async function untilRunning(id: string, count: number): Promise<void> {
  const text = `SELECT FROM pg_stat_activity WHERE application_name = 'countersign ${id}' AND wait_event = 'PgSleep'`;
  for (let tries = 0; (await sql(shop.adminUrl, text)).length !== count; tries += 1)
    await (tries < 300
      ? longPause()
      : assert.fail(`${id} does not have ${count} sessions: ${inspect(logged.slice(-5))}`));
}

let first = { id: "", sha256: "" };

test("the requester gets a table and the CSV, and the card the count and the duration", async () => {
  const card = await approved("--max-rows 400 -- SELECT * FROM orders ORDER BY id;");
  const id = idOf(card);
  assert.match(
    await waitForCardText(testEnv, card, /is done|failed/),
    /Read 400 rows in [\d.]+ m?s\. The result is cut/,
  );
  assert.match(lineOf(await outputOf(id)), /cut after 400 rows.*Narrow it.* 1 tangerine <!channel> 1 2 .*--page 2/);
  const csv = await csvOf(id);
  assert.deepEqual(readCsv(csv.toString()).slice(400), [["400", `${marker} <!channel> 400`]]);
  first = { id, sha256: hash("sha256", csv) };
  assert.match(await say(`output ${id} --page 2`), /tangerine <!channel> 21\n/);
  assert.match(await say(`output ${id}`, ben), /Only the requester/);
  assert.deepEqual(slack.directMessages(ana).flatMap(slack.notifiedBy), []);
});

test("a read is no change: other people's App Home and the list of changes leave it out", async () => {
  await slack.as(ben).openHome();
  const home = await slack.waitUntil(() => slack.homeOf(ben) ?? undefined, "App Home");
  assert.doesNotMatch(JSON.stringify(home) + (await say("changes")), new RegExp(first.id));
});

test("the card names an error, and only the requester gets the server's message", async () => {
  const card = await approved("-- SELECT note::int FROM orders");
  const ended = await waitForCardText(testEnv, card, /is done|failed/);
  assert.match(ended, /invalid_text_representation \(SQLSTATE 22P02\).*Nothing was changed/);
  assert.match(messageText(await outputOf(idOf(card))), /ERROR: invalid input syntax.*tangerine/);
});

test("two people who ask the same get a request each, and each output goes to its own requester", async () => {
  const text = "sql shop -- SELECT note FROM orders WHERE id = 7";
  const [ofAna, ofChloe] = [await requestChange(testEnv, ana, text), await requestChange(testEnv, chloe, text)];
  assert.notEqual(idOf(ofAna), idOf(ofChloe));
  await approve(testEnv, ben, ofAna);
  await outputOf(idOf(ofAna));
  await testEnv.idle();
  assert.match(await say(`request ${idOf(ofChloe)}`, chloe), /waits/);
  assert.match(await say(`output ${idOf(ofAna)}`, chloe), /Only the requester/);
});

test("a running read holds up no other, and cancel ends it in the database", async () => {
  const card = await approved("--timeout 5m -- SELECT pg_sleep(290)");
  await untilRunning(idOf(card), 1);
  await outputOf(idOf(await approved("-- SELECT 1")));
  assert.match(await waitForCardText(testEnv, card, /is running/), /\nCancel$/m);
  await say(`cancel ${idOf(card)}`);
  await waitForCardText(testEnv, card, /was cancelled/);
  await untilRunning(idOf(card), 0);
});

test("can-i answers for a write with its bound", async () => {
  assert.match(await say("can-i sql shop --sql write --max-rows 3"), /Yes, after approval \(rule writes\)/);
  assert.match(await say("can-i sql shop --sql write --max-rows 4"), /^No\b/m);
});

test("a read of a private incident is shown neither outside its channel nor, with its rows, inside", async () => {
  const { room } = await declareIncident(testEnv, "a key has leaked --private");
  // Gathering the incident's evidence would compete with the deadline for connecting.
  await testEnv.idle();
  await slack.as(ana).command(room, "/ops", "sql shop -- SELECT note AS heron FROM orders WHERE id = 9");
  const waits = await waitForPost(testEnv, room, /r-\w+ waits/).catch((error: Error) =>
    assert.fail(`${error.message}\n${slack.ephemerals(ana).at(-1)?.text}`),
  );
  const id = requestIn(waits.text);
  const card = await slack.waitUntil(
    () => slack.directMessages(ben).find(saysOf(id, "waits to be approved")),
    "a card",
  );
  await testEnv.idle();
  await approve(testEnv, ben, card);
  assert.match(lineOf(await outputOf(id)), /heron tangerine/);
  await testEnv.idle();
  assert.doesNotMatch(JSON.stringify(slack.messages(room)), /tangerine/);
  for (const channel of ["#general", "#platform-approvals", "#countersign-audit"])
    assert.doesNotMatch(JSON.stringify(slack.messages(channel)), /heron/, channel);
});

test("a read runs during a freeze and a halt, and a write does not", async () => {
  for (const [stop, refusal] of [
    ["halt", /halt/i],
    ["freeze production for 1h", /freeze/],
  ] as const) {
    await say(`${stop} because something is wrong`);
    await testEnv.idle();
    assert.match(await say("sql shop --max-rows 1 -- DELETE FROM orders WHERE id = 1"), refusal);
    const card = await approved("-- SELECT count(*) FROM orders");
    assert.match(lineOf(await outputOf(idOf(card))), /count 500/);
  }
});

test("Guarantee (databases): After kill -9, a read is not repeated, and its request says that nothing was changed", async (t) => {
  const card = await requestChange(testEnv, ana, "sql shop --timeout 5m -- SELECT pg_sleep(290)");
  await testEnv.stopBot();
  const bot = new CrashingBot(testEnv, Date.now, {}, { BOT_PACE: "none" });
  t.after(() => bot.end());
  await bot.start(1, { isLast: true });
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /is running|failed/), /is running/);
  await untilRunning(idOf(card), 1);
  bot.kill();
  await bot.gone();
  await untilRunning(idOf(card), 0);
  await testEnv.startBot({ log, pace: noRateLimit });
  assert.match(await waitForCardText(testEnv, card, /failed/), /interrupted.*not repeated. Nothing was changed/);
});

test("Guarantee (databases): No value of a read reaches a channel, a card, another person, the log, the audit log or the disk", async () => {
  await testEnv.idle();
  await testEnv.stopBot();
  const records = await testEnv.records();
  const saved = records.find(({ request, code }) => request === first.id && code === "output.saved");
  assert.equal(saved?.details.stdoutSha256, first.sha256);
  const channels = ["#general", "#platform-approvals", "#countersign-audit", "#payments"].flatMap(slack.messages);
  const others = [ben, chloe].flatMap((user) => [...slack.directMessages(user), ...slack.ephemerals(user)]);
  const all = inspect(
    { records, channels, others, logged },
    { depth: null, maxArrayLength: null, maxStringLength: null },
  );
  assert.ok(!all.includes(marker));
  for (const file of readdirSync(join(testEnv.directory, "data"), { recursive: true, withFileTypes: true }))
    if (file.isFile()) assert.ok(!readFileSync(join(file.parentPath, file.name)).includes(marker), file.name);
  assert.deepEqual(slackViolationsOf(slack), []);
});
