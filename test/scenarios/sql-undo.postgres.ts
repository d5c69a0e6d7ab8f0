// Tests saved rows and their undo with the whole bot, on the real PostgreSQL. Stored values have words that must not spread.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { inspect } from "node:util";
import { parse, stringify } from "yaml";
import { eventually } from "../faults/history/fleet.ts";
import { dumpRows } from "../integrations/postgres/undo/stage.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, idOf, messageText, requestChange, requestIn, sendCommand } from "../support/chat.ts";
import { declareIncident, pressLabel, waitForEphemeral, waitForPost } from "../support/incidents.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded } from "../support/sql-writes.ts";
import { ana, ben, chloe, startTestEnv } from "../support/test-env.ts";

const server = await startDatabaseServer({ after }, ["timezone=Asia/Kolkata"]);
const shop = await createDatabase(
  server,
  "shop",
  `CREATE TABLE orders (id int PRIMARY KEY, email text UNIQUE, iban text, born text, password text, updated_at timestamptz);
  CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.updated_at = now(); RETURN NEW; END $$;
  CREATE TRIGGER touch BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION touch();
  CREATE TABLE items (id text PRIMARY KEY, of int REFERENCES orders ON DELETE CASCADE); CREATE TABLE log (n int);
  INSERT INTO orders SELECT id, 'heron' || id, 'osprey', 'osprey', 'osprey', now() FROM generate_series(1, 9) id;
  INSERT INTO items VALUES ('heron-item', 1);
  REVOKE SELECT ON orders FROM shop_read; GRANT SELECT (id, email, born, password, updated_at) ON orders TO shop_read;
  CREATE TABLE notes (id int PRIMARY KEY, tenant text, note text); INSERT INTO notes VALUES (1, 'a', 'osprey');
  ALTER TABLE notes ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON notes USING (tenant = current_setting('app.tenant'));
  CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE WARNING '%', NEW; RETURN NEW; END $$;
  CREATE TRIGGER tell BEFORE INSERT ON notes FOR EACH ROW EXECUTE FUNCTION tell()`,
);
const byLead = { count: 1, from: "payments-leads" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "sql", when: { sql: ["read", "write", "ddl"] }, approvals: byLead },
  { name: "leads-read", when: { sql: "read", groups: "payments-leads" }, allow: true, replaces: "sql" },
  { name: "leads-write", when: { sql: "write", groups: "payments-leads" }, limits: { rows: 1 }, approvals: byLead },
];
const sections = {
  databases: [{ ...shop.entry, undo: { keepFor: "2h" }, settings: ["app.tenant"], hiddenColumns: ["orders.born"] }],
  policy: { rules },
  limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
};
const config = (text: string) => stringify({ ...parse(text), ...sections }, { aliasDuplicateObjects: false });
const testEnv = await startTestEnv({ after }, { config, slack: { limits: "off" } });
const { slack } = testEnv;
const logged: unknown[] = [];
const keep = (...line: unknown[]) => void logged.push(line);
await testEnv.startBot({ log: { debug: keep, info: keep, warn: keep, error: keep }, pace: noRateLimit });

const say = (text: string, user = ana) => sendCommand(testEnv, user, text);
const directTexts = (user: string) => slack.directMessages(user).map(messageText).join("\n");

async function finish(card) {
  const asked = messageText(card);
  await approve(testEnv, ben, card);
  await eventually("its end", () => hasEnded(currentText(testEnv, card)));
  return { id: idOf(card), card, asked, ended: currentText(testEnv, card) };
}
const run = async (command: string, user = ana) => finish(await requestChange(testEnv, user, command));
let deletion = "";

test("Guarantee (databases): An undo is a new request, decided as the write that it is", async () => {
  const before = await dumpRows(shop, "orders", "items");
  const { id, card, asked, ended } = await run("sql shop --max-rows 5 -- DELETE FROM orders WHERE id = 1");
  deletion = id;
  assert.match(asked, /Undo: +possible for 2h after the write/);
  assert.match(ended, /is done.*Its rows are saved/s);
  const press = () => pressLabel(testEnv, ana, card, "Plan the undo");
  await waitForEphemeral(testEnv, ana, /1 to insert again in public.items/, press);
  assert.match(await say(`undo ${id}`, chloe), /leads-write/);
  assert.match(await say(`sql shop find-order --undo ${id}`), /--undo takes no SQL, no named query/);
  const undo = await run(`undo ${id} because it was the wrong one`);
  assert.match(undo.asked, /Digest [0-9a-f]{32}/);
  assert.match(undo.ended, /is done.*It changed 2 rows/s);
  assert.equal(await dumpRows(shop, "orders", "items"), before);
  assert.match(await say(`undo ${id}`), /already undone by r-/);
});

test("the card says why there will be no undo", async () => {
  await sql(shop.adminUrl, `GRANT TRUNCATE ON log TO ${shop.users.write}`);
  await sql(shop.adminUrl, `GRANT CREATE ON SCHEMA public TO ${shop.users.write}`);
  for (const [words, why] of [
    ["--max-rows 1 -- DELETE FROM log WHERE n = 1", /not possible. public.log has no key/],
    ["--max-rows 1 --no-undo -- DELETE FROM orders WHERE id = 2", /not possible. The requester chose --no-undo/],
    ["--max-rows 1 -- TRUNCATE log", /not possible. The bot can't take back TRUNCATE/],
    [
      "--max-rows 1 -- CREATE TABLE copy (n int); DELETE FROM orders WHERE id = 2",
      /not possible. The bot saves no rows of DDL/,
    ],
  ] as const)
    assert.match(messageText(await requestChange(testEnv, ana, `sql shop ${words}`)), why);
});

test("an undo's errors and notices reach nobody, and it has the settings of its write", async () => {
  const { id, asked } = await run("sql shop --rows 1 -- UPDATE orders SET email = NULL, password = NULL WHERE id = 2");
  assert.match(asked, /not restored: public.orders.updated_at/);
  const undo = await requestChange(testEnv, ana, `undo ${id}`);
  await sql(shop.appUrl, "UPDATE orders SET email = 'heron2' WHERE id = 3");
  assert.match((await finish(undo)).ended, /Rolled back.*23505.*Nobody gets the database's message/s);
  const note = await run("sql shop --rows 1 -- SET LOCAL app.tenant = 'a'; DELETE FROM notes WHERE id = 1");
  assert.match((await run(`undo ${note.id}`)).ended, /is done/);
  assert.match((await run(`sql shop --saved-rows ${note.id}`)).ended, /No saved row can be shown.*public.notes/s);
  assert.doesNotMatch(directTexts(ana), /heron|osprey/);
});

test("Guarantee (databases): Saved rows are shown only as a read of their requester, without what the reading login may not see", async () => {
  assert.match(await say(`sql shop --saved-rows ${deletion}`, chloe), /Only the requester of/);
  const { ended } = await run(`sql shop --saved-rows ${deletion}`);
  assert.match(ended, /is done.*Hidden by .*public.orders.iban and public.orders.born/s);
  await eventually("the rows", () => /heron1.*heron-item/s.test(directTexts(ana)));
  const { id } = await run("sql shop --rows 1 -- UPDATE orders SET email = upper(email) WHERE id = 4", chloe);
  await say(`sql shop --saved-rows ${id}`, chloe);
  await eventually("the rows, without an approval", () => /before.*heron4.*after.*HERON4/s.test(directTexts(chloe)));
  assert.doesNotMatch(directTexts(ana) + directTexts(chloe), /osprey/);
});

test("the write of a private incident is undone only there", async () => {
  const { room } = await declareIncident(testEnv, "a key has leaked --private");
  const runInRoom = async (command: string, title: RegExp) => {
    await testEnv.idle();
    await slack.as(ana).command(room, "/ops", command);
    const id = requestIn((await waitForPost(testEnv, room, title)).text.match(/r-\w+ waits/)[0]);
    const findCard = () =>
      slack.directMessages(ben).find((one) => one.text.includes(id) && messageText(one).includes("Cancel"));
    const card = await slack.waitUntil(findCard, "its card", 60_000);
    await testEnv.idle();
    await approve(testEnv, ben, card);
    await waitForPost(testEnv, room, new RegExp(`^(?=.*${id}).*Committed after`));
    return id;
  };
  const id = await runInRoom("sql shop --rows 1 -- DELETE FROM orders WHERE id = 5", /r-\w+ waits/);
  for (const flag of ["--undo", "--saved-rows"]) assert.match(await say(`sql shop ${flag} ${id}`), /finds no write/);
  assert.doesNotMatch(await say(`undo ${id}`), /database/);
  await runInRoom(`undo ${id}`, new RegExp(`(?!${id})r-\\w+ waits`));
});

test("a freeze holds an undo", async () => {
  const { id } = await run("sql shop --rows 1 -- INSERT INTO orders (id, email) VALUES (20, 'new')");
  await say("freeze production for 1h because of the sale");
  await testEnv.idle();
  assert.match(await say(`undo ${id}`), /frozen/);
});

test("Guarantee (databases): No saved value reaches a card, a plan, the audit log, the log or the disk in the clear", async () => {
  await testEnv.stopBot();
  const channels = ["#general", "#platform-approvals", "#countersign-audit"].map((name) => slack.messages(name));
  const attached = channels.flat().flatMap(({ files }) => files.map((file) => String(slack.file(file).content)));
  const stored = readdirSync(testEnv.directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), "latin1"));
  const records = await testEnv.records();
  assert.ok(records.some(({ details }) => details.statement?.startsWith(`-- Undo of ${deletion}`)));
  const log = inspect(logged, { depth: null, maxArrayLength: null, maxStringLength: null });
  for (const [place, content] of Object.entries({
    channels,
    attached,
    stored,
    records,
    log,
    approver: directTexts(ben),
  }))
    assert.ok(!/heron[\d-]|osprey/i.test(JSON.stringify(content)), place);
  assert.deepEqual(testEnv.faults, []);
});
