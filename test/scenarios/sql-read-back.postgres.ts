// Tests what an undo and a backfill find when they read back, and the rest of a stopped backfill, with the grants of `init`.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { sqlChange } from "../../src/changes/drafts/database.ts";
import { grantsSql } from "../../src/cli/init/database-grants-sql.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { findApprovedDatabase } from "../../src/features/databases/approved-database.ts";
import { finish as finishBatches } from "../../src/features/databases/batch/end.ts";
import { toPresentTables } from "../../src/features/databases/model/saved-tables.ts";
import { eventually } from "../faults/history/fleet.ts";
import { openStage } from "../integrations/postgres/undo/stage.ts";
import { createDatabase, openClient, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded, isWaitingForLock, readValue, requestId, untilTrue } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const table = (name: string, rows = 3) => `CREATE TABLE ${name} (id int PRIMARY KEY, n int, word text);
  INSERT INTO ${name} SELECT i, 0, 'heron' || i FROM generate_series(1, ${rows}) i;`;
const withTrigger = (name: string, event: string, body: string) => `${table(name)}
  CREATE FUNCTION on_${name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${body}; RETURN NEW; END $$;
  CREATE TRIGGER fires BEFORE ${event} ON ${name} FOR EACH ROW EXECUTE FUNCTION on_${name}();`;

const shop = await createDatabase(
  await startDatabaseServer({ after }),
  "shop",
  `${withTrigger("locked", "UPDATE", "IF OLD.n = 9 THEN NEW.n := 9; END IF")}
  ${withTrigger("coded", "INSERT", "NEW.word := md5(NEW.word); NEW.n := coalesce(NEW.n, 0)")}
  ${withTrigger("versioned", "UPDATE", "NEW.n := OLD.n + 1")}
  ${withTrigger("closed", "UPDATE", "IF NEW.n = 1 AND OLD.n = 0 THEN NEW.word := 'closed'; END IF")}
  ${["renamed", "replaced", "orphans", "parents", "private"].map((name) => table(name)).join("")}
  ${withTrigger("reset", "UPDATE", "NEW.n := OLD.n")}
  ${table("tasks", 12)} ${table("tenants", 8)}
  UPDATE orphans SET n = id; DELETE FROM parents WHERE id = 3;
  ALTER TABLE orphans ADD CONSTRAINT has_parent FOREIGN KEY (n) REFERENCES parents NOT VALID;
  ALTER TABLE parents ADD CONSTRAINT not_two CHECK (word <> 'heron2') NOT VALID, ADD CONSTRAINT one_word UNIQUE (word);
  ALTER TABLE tenants ENABLE ROW LEVEL SECURITY; CREATE POLICY odd ON tenants USING (id % 2 = 1);
  CREATE FUNCTION is_due(int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN true; END';
  CREATE TABLE prices (shelf text, place int, kind text, n int DEFAULT 0, PRIMARY KEY (shelf, place));
  INSERT INTO prices SELECT 'osprey' || i / 5, i % 5, (ARRAY['map', 'toy'])[i % 2 + 1] FROM generate_series(0, 11) i`,
);
const limits = { write: { timeout: "3m", lockTimeout: "1m" } };
const entry = { ...shop.entry, limits, hiddenColumns: ["private.word"], undo: { keepFor: "1h" } };
await sql(shop.adminUrl, grantsSql(entry).join("\n"));

const approvals = { count: 1, from: "payments-leads" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "settings", when: { verbs: "policy apply" }, approvals },
  { name: "sql", when: { sql: ["read", "write"] }, approvals },
  { name: "long", when: { sql: "write", risks: "batches" }, approvals },
];
const sections = { databases: [entry], policy: { rules }, limits: { commandsPerMinute: 1000, votesPerMinute: 1000 } };
const config = (text: string) => stringify({ ...parse(text), ...sections }, { aliasDuplicateObjects: false });
const testEnv = await startTestEnv({ after }, { config, slack: { limits: "off" } });
await testEnv.startBot({ pace: noRateLimit });

const stage = openStage(shop);
const undo = await stage.database.undo();
const asApp = (text: string) => sql(shop.appUrl, text);
const say = (text: string) => sendCommand(testEnv, ana, text);
const ask = (command: string) => requestChange(testEnv, ana, command);
const directTexts = () => testEnv.slack.directMessages(ana).map(messageText).join("\n");

async function finish(card) {
  const asked = messageText(card);
  await approve(testEnv, ben, card);
  await eventually("its end", () => hasEnded(currentText(testEnv, card)));

  // A title may name another request first.
  const ended = currentText(testEnv, card);
  return { id: /\((r-\w+)\)/.exec(ended)?.[1], asked, ended };
}
const run = async (command: string) => finish(await ask(command));

async function write(text: string, input = {}) {
  const { kind, cause, saved } = await stage.write(text, input);
  assert.equal(kind, "committed", JSON.stringify(cause));
  return saved;
}

test("Guarantee (databases): An undo rolls back if a column that the write set is not restored", async () => {
  const { id, asked } = await run("sql shop --rows 1 -- UPDATE locked SET n = 9 WHERE id = 1");
  assert.match(asked, /rolls back if a trigger overwrites what the write set: public.locked.n/);
  assert.doesNotMatch(asked, /not restored/);
  assert.match((await run(`undo ${id}`)).ended, /Rolled back.*1 row of public.locked from being restored, in n/s);
});

test("that holds for the rows of an older release too, with or without their SQL", async () => {
  const text = "UPDATE locked SET n = 9 WHERE id = 2";
  const older = (await write(text)).map(({ id: _id, setColumns: _set, ...saved }) => saved);

  for (const known of [text, undefined]) {
    const { tables } = await toPresentTables(stage.database, older, { text: known, login: "write" });
    assert.match((await stage.undo(tables)).cause?.message ?? "committed", /from being restored, in n/);
  }
});

test("the result of an undo names the columns that differ, and only those", async () => {
  const { id, asked } = await run("sql shop --rows 1 -- DELETE FROM coded WHERE id = 1");
  assert.match(asked, /not restored: public.coded.n and public.coded.word/);
  assert.match((await run(`undo ${id}`)).ended, /with a warning.*different from the saved rows: public.coded.word\./s);
});

test("several writes of one row are undone in turn, although a trigger counts its versions", async () => {
  const inserted = await write("INSERT INTO versioned VALUES (7, 0, 'a')");
  const first = await write("UPDATE versioned SET word = 'b' WHERE id = 7");
  const second = await write("UPDATE versioned SET word = 'c' WHERE id = 7");

  for (const saved of [second, first, inserted]) {
    assert.deepEqual(await undo.findBlockers(saved, {}), []);
    assert.equal((await stage.undo(saved)).kind, "committed");
  }
  assert.equal(await readValue(shop, "SELECT count(*) FROM versioned"), "3");
});

test("an undo does not overwrite a later value in a column that a trigger only sometimes sets", async () => {
  const saved = await write("UPDATE closed SET n = 1 WHERE id = 1");
  await asApp("UPDATE closed SET word = 'corrected' WHERE id = 1");
  assert.match((await stage.undo(saved)).cause?.message ?? "committed", /changed again/);
});

test("a renamed column is shown and restored", async () => {
  const { id } = await run("sql shop --rows 1 -- DELETE FROM renamed WHERE id = 2");
  await asApp("ALTER TABLE renamed RENAME word TO label; ALTER TABLE renamed RENAME id TO word");

  assert.doesNotMatch((await run(`sql shop --saved-rows ${id}`)).ended, /Hidden by|Left out/);
  await eventually("the rows", () => /label.*heron2/s.test(directTexts()));
  assert.match((await run(`undo ${id}`)).ended, /is done/);
  assert.equal(await readValue(shop, "SELECT label FROM renamed WHERE word = 2"), "heron2");
});

test("neither a rename nor another table of the same name shows a hidden value", async () => {
  const saved = await write("DELETE FROM replaced WHERE id = 1");
  const hiding = await openStage({ entry: { ...shop.entry, hiddenColumns: ["replaced.word"] } }).database.undo();
  const listShown = async () => hiding.listReadable((await hiding.followRenames(saved, "read")).tables);

  await asApp("ALTER TABLE replaced RENAME word TO open");
  assert.deepEqual(await listShown(), [["id", "n"]]);

  await asApp("DROP TABLE replaced; CREATE TABLE replaced (id int PRIMARY KEY, n int, other text)");
  assert.deepEqual((await undo.followRenames(saved, "read")).missing, ["public.replaced.word"]);
});

test("an undo that can't succeed is refused before its card, and only a read shows the rows", async () => {
  const { id, asked } = await run("sql shop --rows 2 -- DELETE FROM orphans WHERE id > 1");
  assert.match(asked, /no undo if one of its old rows breaks .* NOT VALID: has_parent of public.orphans/);

  const refusal = await say(`undo ${id}`);
  assert.match(refusal, /1 row of public.orphans would break the foreign key has_parent.*--saved-rows/s);
  assert.doesNotMatch(refusal, /heron/);
  assert.match(await say(`sql shop --undo ${id} --dry-run`), new RegExp(`--saved-rows ${id}(?! --dry-run)`));

  await run(`sql shop --saved-rows ${id}`);
  await eventually("the rows", () => /deleted, would break.*heron3.*heron2/s.test(directTexts()));
});

test("the check before the card finds changed rows and constraints, and counts what the undo itself restores", async () => {
  const listBlockers = async (saved) => (await undo.findBlockers(saved, {}))?.map(({ kind, rows }) => [kind, rows]);

  const family = await write("DELETE FROM orphans WHERE id = 1; DELETE FROM parents WHERE id = 1");
  assert.deepEqual(await listBlockers(family), []);
  await asApp("INSERT INTO parents VALUES (8, 0, 'heron1')");
  assert.deepEqual(await listBlockers(family), [["unique", [0]]]);

  const unchecked = await write("UPDATE parents SET word = 'fine' WHERE id = 2");
  assert.deepEqual(await listBlockers(unchecked), [["check", [0]]]);
  await asApp("UPDATE parents SET n = 5 WHERE id = 2");
  assert.deepEqual(await listBlockers(unchecked), [["changed", [0]]]);
});

test("the check before the card needs no writing login, and tells nothing of hidden columns or rows", async () => {
  const saved = await write("UPDATE versioned SET word = 'd' WHERE id = 1");
  await asApp("UPDATE versioned SET word = 'e' WHERE id = 1");
  const check = async (changes: object) =>
    (await openStage({ entry: { ...shop.entry, ...changes } }).database.undo()).findBlockers(saved, {});

  await sql(shop.adminUrl, `ALTER ROLE ${shop.users.write} NOLOGIN`);
  const found = await check({}).finally(() => sql(shop.adminUrl, `ALTER ROLE ${shop.users.write} LOGIN`));
  assert.equal(found?.[0]?.kind, "changed");
  assert.deepEqual(await check({ hiddenColumns: ["versioned.word"] }), []);
  assert.equal(await check({ hiddenColumns: ["versioned.id"] }), null);
  const filtered = await write("UPDATE tenants SET word = 'f' WHERE id = 1", { loginView: true });
  assert.equal(await undo.findBlockers(filtered, {}), null);
});

test("a column that a plain trigger overwrites does not count as set by the write", async () => {
  const saved = await write("UPDATE versioned SET word = 'g', n = 50 WHERE id = 2");
  assert.equal((await stage.undo(saved)).kind, "committed");

  const card = await ask("sql shop --rows 1 -- UPDATE versioned SET n = 50 WHERE id = 2");
  assert.match(messageText(card), /not possible. A trigger overwrites all that it sets.*public.versioned.n/);
});

test("a backfill warns if a trigger has reset every row", async () => {
  const { ended } = await run("sql shop --batch 2 --max-rows 3 -- UPDATE reset SET n = 1 WHERE n = 0");
  assert.match(ended, /with a warning.*3 rows still match.*Check their values/s);
});

test("no count starts during a halt, which a new process has not noticed yet", async () => {
  const input = { kind: "write", maxRows: 1, timeoutMs: 1, tables: [], batches: { size: 1, plan: {} } };
  const change = { ...sqlChange(stage.database.entry, input, requestId), identity: stage.database.entry.url };
  const batches = { countMatching: () => assert.fail("it counted") };
  const deps = {
    systems: { instances: () => [{ database: { entry: stage.database.entry, batches } }] },
    checkChangesAllowed: () => null,
    store: { settings: { get: async () => ({ by: "ben" }) } },
  };
  const request = { id: requestId, requester: {}, plan: { changes: [change] }, execution: {} };
  const done = { count: 1, warnings: 0, ownRows: 0, changed: { total: 0, tables: [] }, transaction: {} };

  assert.ok(!isRefusal(findApprovedDatabase(deps, change)));

  const halted = { deps, request, sql: input, step: { change }, watch: {} };
  assert.match((await finishBatches(halted, done, { notes: [], wasAnswerLost: true })).message, /has not counted/);
});

test("a backfill in the login's view counts what still matches in that view", async () => {
  const { ended } = await run("sql shop --login-view --batch 2 --max-rows 8 -- UPDATE tenants SET n = 1 WHERE n = 0");
  assert.match(ended, /only the rows that row security shows.*is done \(/);
});

test("a backfill ends with the rows that still match", async (t) => {
  const holder = await openClient(t, shop.appUrl);
  await holder.query("BEGIN; SELECT FROM tasks WHERE id = 7 FOR UPDATE");
  const running = run("sql shop --batch 5 --max-rows 20 -- UPDATE tasks SET n = 1 WHERE n = 0");
  await untilTrue(shop, isWaitingForLock);
  await holder.query("INSERT INTO tasks VALUES (0, 0), (20, 0), (21, 0); COMMIT");

  assert.match((await running).ended, /with a warning.*3 rows still match, 2 of them above the highest key/s);
});

test("the count has each row of the statement once, and runs none of its code", async () => {
  const plan = { table: "public.tasks", key: ["id"], timeoutMs: 60_000 };
  const job = { requestId, plan, last: ["12"], signal: new AbortController().signal };
  const counted = (rows: number, aboveLast: number) => ({ kind: "counted", rows, aboveLast, testsSetColumn: false });

  for (const [text, wanted] of [
    ["UPDATE tasks SET word = 'é', n = (n IS DISTINCT FROM 1)::int", counted(15, 2)],
    ["UPDATE ONLY (tasks) t SET word = n IS DISTINCT FROM 1 WHERE t.id < 2 OR id = 20", counted(3, 1)],
    [
      "WITH update AS (SELECT 'é', 1 AS k FROM prices) UPDATE public.tasks SET n = 2 FROM update WHERE k = id",
      counted(1, 0),
    ],
    ["DELETE FROM tasks t USING prices a JOIN prices b USING (kind) WHERE a.place = t.id", counted(5, 0)],
    ["UPDATE tasks SET word = is_due(id) WHERE n = 0", counted(3, 2)],
    ["UPDATE tasks t SET n = 1 WHERE t.n = 0", { ...counted(3, 2), testsSetColumn: true }],
    ["DELETE FROM tasks WHERE is_due(id)", { kind: "runs-code" }],
    ["DELETE FROM tasks WHERE 1 / n = 1", { kind: "no-answer" }],
  ] as const) {
    const found = await stage.database.batches.countMatching({ ...job, sql: { text, hiddenCode: ["is_due"] } });
    assert.deepEqual(found, wanted, text);
  }
});

test("Guarantee (databases): The rest of stopped batches is a new request, and changes no row twice", async () => {
  const first = await run(
    "sql shop --batch 3 --max-rows 4 -- UPDATE prices SET n = n + 1 WHERE kind = 'map' OR kind = 'toy'",
  );
  const rest = `sql shop --continue ${first.id}`;
  assert.match(first.ended, new RegExp(`Partly done.*${rest} --max-rows 4.*Request the rest`, "s"));
  assert.match(await say(`${rest} -- DELETE FROM prices`), /--continue takes no SQL/);
  assert.match((await run(rest)).ended, /No batch was committed/);

  const rival = await ask(`${rest} --max-rows 20`);
  const second = await run(`${rest} --max-rows 4`);
  assert.match(second.asked, new RegExp(`only for the keys that ${first.id} has left`));
  assert.match(second.asked, /saves no rows of a write in batches/);
  assert.match(second.ended, /Partly done\. Committed 1 batch/);
  assert.match((await finish(rival)).ended, new RegExp(`already continued by ${second.id}`));

  const third = await run(`sql shop --continue ${second.id} --max-rows 6`);
  assert.match(third.ended, /is done.*It changed 6 rows.*12 rows still match, as many as/s);
  assert.equal(await readValue(shop, "SELECT min(n) || ' ' || max(n) FROM prices"), "1 1");
  assert.match(await say(`sql shop --continue ${third.id}`), /is no write in batches that has ended as partly done/);

  const channels = ["#general", "#platform-approvals", "#countersign-audit"].map((name) =>
    testEnv.slack.messages(name),
  );
  assert.doesNotMatch(JSON.stringify([channels, directTexts()]), /osprey/);
  assert.deepEqual(testEnv.faults, []);
});

test("batches that a changed entry stops have a rest too", async (t) => {
  const holder = await openClient(t, shop.appUrl);
  await holder.query("BEGIN; SELECT FROM tasks WHERE id = 7 FOR UPDATE");
  const running = run("sql shop --batch 5 --max-rows 20 -- UPDATE tasks SET word = 'done'");
  await untilTrue(shop, isWaitingForLock);

  const changed = parse(readFileSync(testEnv.configFile, "utf8"));
  changed.databases[0].limits.long = { maxRows: 19 };
  changed.databases[0].limits.write.maxRows = 19;
  writeFileSync(testEnv.configFile, stringify(changed));
  assert.match((await run("policy apply because of the load")).ended, /is done/);
  await holder.query("ROLLBACK");

  const { id, ended } = await running;
  assert.match(ended, /Partly done.*lower limits.*Request the rest/s);
  assert.match((await run(`sql shop --continue ${id}`)).ended, /is done.*It changed 10 rows/s);
});
