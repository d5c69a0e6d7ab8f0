// Tests reads, writes and undos of tables with row security, with the whole bot and the grants that `init` prints.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { eventually } from "../faults/history/fleet.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded, readValue, withWrites } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const grants = { owner: "shop_app" };
const shop = await createDatabase(
  await startDatabaseServer({ after }),
  "shop",
  `CREATE TABLE lists (id int PRIMARY KEY, note text); INSERT INTO lists VALUES (1), (2), (3);
  CREATE TABLE cards (id int PRIMARY KEY, list int REFERENCES lists ON DELETE CASCADE, note text);
  INSERT INTO cards SELECT n, 1 + n / 6, 'plover' FROM generate_series(1, 6) n;
  ALTER TABLE cards ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON cards USING (id <= 2);
  CREATE TABLE forced (id int); ALTER TABLE forced ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
  CREATE FUNCTION count_cards() RETURNS bigint STABLE LANGUAGE plpgsql AS 'BEGIN RETURN count(*) FROM cards; END';
  CREATE VIEW card_count AS SELECT count_cards();
  CREATE FUNCTION clear_seen() RETURNS void LANGUAGE sql SET row_security = on AS 'DELETE FROM cards';
  CREATE PROCEDURE tidy() LANGUAGE plpgsql AS 'BEGIN PERFORM clear_seen(); END';
  CREATE PROCEDURE in_steps() LANGUAGE plpgsql AS 'BEGIN UPDATE lists SET note = NULL; COMMIT; END';
  CREATE FUNCTION widen() RETURNS void LANGUAGE sql AS 'ALTER TABLE lists ADD wide int'`,
  grants,
);

const mark = { description: "Marks", databases: "shop", kind: "write", maxRows: 6, sql: "UPDATE cards SET list = 1" };
const namedQueries = [
  { ...mark, name: "mark-all" },
  { ...mark, name: "mark-seen", loginView: true },
];
const keys = { allowAsOwner: true, undo: { keepFor: "1h" }, settings: ["app.tenant", "work_mem"] };
const withDatabase = withWrites({ ...shop, entry: { ...shop.entry, ...grants, ...keys } });
const config = (text: string) => stringify({ ...parse(withDatabase(text)), namedQueries });
const testEnv = await startTestEnv({ after }, { config, slack: { limits: "off" } });
await testEnv.startBot({ pace: noRateLimit });

const ask = (command: string) => sendCommand(testEnv, ana, `sql shop ${command}`);
const countNotes = (note: string) => readValue(shop, `SELECT count(*) FROM cards WHERE note = '${note}'`);

async function finish(card) {
  const asked = messageText(card);
  await approve(testEnv, ben, card);
  await eventually("its end", () => hasEnded(currentText(testEnv, card)));
  return { id: idOf(card), asked, ended: currentText(testEnv, card) };
}
const request = (command: string) => requestChange(testEnv, ana, command);
const run = async (command: string) => finish(await request(`sql shop ${command}`));

test("a write to which row security applies is refused before the card, with the ways on", async () => {
  for (const start of ["--", "-- SET work_mem = '8MB';"]) {
    const refusal = await ask(`--max-rows 6 ${start} UPDATE cards SET note = 'x'`);
    assert.match(refusal, /Row security on cards applies.*Add --as-owner.*app.tenant.*--login-view -- /s, start);
    assert.doesNotMatch(refusal, /lacks a right/);
  }

  const forced = await ask("--as-owner --max-rows 1 -- DELETE FROM forced");
  assert.match(forced, /Row security on forced applies.*only the rows that shop_app sees/s);
  assert.doesNotMatch(forced, /Add --as-owner/);
});

test("a script can't turn row security on again", async () => {
  for (const text of [
    "SET row_security = on; DELETE FROM cards",
    "DO $$ BEGIN SET LOCAL row_security = on; DELETE FROM cards; SET LOCAL row_security = off; END $$",
    "CALL tidy()",
  ])
    assert.match(await ask(`--max-rows 6 -- ${text}`), /turns row_security on.*--login-view/s, text);
});

test("Guarantee (databases): A script that sets a tenant can't copy that tenant's rows and drop the table unnoticed", async () => {
  const text =
    "SET LOCAL app.tenant = '1'; CREATE TABLE kept (id int); INSERT INTO kept SELECT id FROM cards; DROP TABLE cards";
  assert.match(
    await ask(`--max-rows 6 -- ${text}`),
    /only one tenant's rows, but deletes all data of.*cards.*--login-view/s,
  );
});

test("with a tenant, the result warns of a table that only a routine has read", async () => {
  const { ended } = await run("--max-rows 0 -- SET LOCAL app.tenant = '1'; DO $$ BEGIN PERFORM count_cards(); END $$");
  assert.match(ended, /with a warning.*row security on public.cards/s);
});

test("a card promises no filter for the owner, and no undo of a cascade into hidden rows", async () => {
  const asOwner = await ask("--dry-run --as-owner --login-view --max-rows 6 -- DELETE FROM cards");
  assert.match(asOwner, /As shop_app it sees the rows of all tenants/);
  assert.doesNotMatch(asOwner, /only the rows that row security shows/);

  const cascade = await ask("--dry-run --login-view --max-rows 6 -- DELETE FROM lists WHERE id = 1");
  assert.match(cascade, /not possible. Row security on public.cards/);
});

test("a script may turn it off for a table first", async () => {
  const text = "UPDATE cards SET note = note";
  const { ended } = await run(
    `--max-rows 6 -- ALTER TABLE cards DISABLE ROW LEVEL SECURITY; ${text}; ALTER TABLE cards ENABLE ROW LEVEL SECURITY`,
  );
  assert.match(ended, /is done.*6 updated/s);
});

test("the card leads with the login's view, and the undo inherits it", async () => {
  const leads = /^[^\n]*on only the rows that row security shows.*shows to the bot's login/s;
  const { id, asked, ended } = await run("--login-view --max-rows 6 -- UPDATE cards SET note = 'seen'");
  assert.match(asked, leads);
  assert.doesNotMatch(ended, /with a warning/);
  assert.equal(await countNotes("seen"), "2");

  assert.match((await finish(await request(`undo ${id}`))).asked, leads);
  assert.equal(await countNotes("plover"), "6");
});

test("the login's view is part of the digest, and an undo inherits it also where no policy applies", async () => {
  const text = "--max-rows 1 -- UPDATE lists SET note = 'a' WHERE id = 3";
  const [plain, seen] = [await request(`sql shop ${text}`), await request(`sql shop --login-view ${text}`)];
  assert.notEqual(idOf(plain), idOf(seen));

  const { id } = await finish(seen);
  assert.match((await finish(await request(`undo ${id}`))).asked, /only the rows that row security shows/);
});

test("a named query takes the login's view only from its entry", async () => {
  assert.match(await ask("mark-all"), /Row security on cards applies.*mark-all.*“loginView: true”/s);
  assert.match(await ask("mark-all --login-view"), /fixes which rows mark-all sees/);
  assert.match((await run("mark-seen")).ended, /only the rows that row security shows.*is done.*2 updated/s);
});

test("as the owner, a script is hidden code, and nobody gets its rows", async () => {
  const { asked, ended } = await run(
    "--as-owner --max-rows 6 -- UPDATE cards SET note = note RETURNING note; TABLE cards",
  );
  assert.match(asked, /can't see: statements as the owner.*returns no rows/s);
  assert.match(ended, /is done.*6 updated/s);

  await testEnv.idle();
  assert.doesNotMatch(testEnv.slack.directMessages(ana).map(messageText).join(), /plover/);
});

test("--as-owner is offered for a routine that holds DDL, also if the script defines it", async () => {
  const helper = "CREATE FUNCTION step() RETURNS void LANGUAGE sql AS 'DROP TABLE forced'; SELECT step()";
  assert.match(await ask(`--max-rows 0 -- ${helper}`), /step\(\) holds DDL.*Add --as-owner/s);
  assert.match(await ask("--dry-run --write --max-rows 0 -- SELECT widen()"), /widen\(\) holds DDL.*add --as-owner/s);
  assert.match(
    (await run("--as-owner --max-rows 0 -- SELECT widen(); UPDATE lists SET wide = 1 WHERE false")).ended,
    /is done.*wide/s,
  );
});

test("a read that was filtered says so, also through a routine or a view", async () => {
  for (const text of ["SELECT count_cards()", "TABLE card_count", "SELECT count_cards(); SELECT 1"])
    assert.match((await run(`-- ${text}`)).ended, /with a warning.*row security on public.cards/s, text);

  assert.doesNotMatch((await run("-- TABLE lists")).ended, /warning/i);
  assert.match(await ask("--login-view -- TABLE cards"), /A read always sees/);
});

test("code that commits is refused before the card, and the refusal names --batch", async () => {
  const loop =
    "DO $$ BEGIN LOOP UPDATE lists SET note = 'b' WHERE note IS NULL; EXIT WHEN NOT FOUND; COMMIT; END LOOP; END $$";
  for (const text of [loop, "CALL in_steps()"])
    assert.match(await ask(`--max-rows 9 -- ${text}`), /has COMMIT or ROLLBACK.*--batch/s, text);

  const words =
    "DO $$ DECLARE commit text := '; COMMIT ;'; BEGIN PERFORM CASE WHEN true THEN commit ELSE '' END; END $$";
  assert.match(await ask(`--dry-run --max-rows 0 -- ${words}`), /Dry run/);
});

test("a cascade passes row security, and its card promises no undo", async () => {
  const { asked, ended } = await run("--max-rows 2 -- DELETE FROM lists WHERE id = 2");
  assert.match(asked, /not possible. Row security on public.cards/);
  assert.match(ended, /is done.*It changed 2 rows/s);
});

test("where a policy is newer than a request, the request does not run, and an undo asks for the login's view", async () => {
  const { id } = await run("--max-rows 1 -- UPDATE lists SET note = 'c' WHERE id = 1");
  const waiting = await request("sql shop --max-rows 9 -- UPDATE lists SET note = 'd'");
  await sql(shop.appUrl, "ALTER TABLE lists ENABLE ROW LEVEL SECURITY; CREATE POLICY one ON lists USING (id = 1)");

  assert.match((await finish(waiting)).ended, /Row security on lists applies/);
  const { asked, ended } = await finish(await request(`undo ${id}`));
  assert.match(asked, /only the rows that row security shows/);
  assert.match(ended, /is done/);
  assert.equal(await readValue(shop, "SELECT count(note) FROM lists"), "0");
});
