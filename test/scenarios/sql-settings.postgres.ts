// Tests tables of keys and values, and `tablesWithoutSecrets`, with the whole bot on the real PostgreSQL.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { grantsSql } from "../../src/cli/init/database-grants-sql.ts";
import { eventually } from "../faults/history/fleet.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { openDatabase } from "../support/databases.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded, readValue, withWrites } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const token = `ghp_${"k8Tq2xVb9mWz4Lr7Hs".repeat(2)}`;
const app = await createDatabase(
  await startDatabaseServer({ after }),
  "app",
  `CREATE TABLE feature_flags (name text PRIMARY KEY, value text);
  INSERT INTO feature_flags VALUES ('oauth_refresh_token', 'enabled');
  CREATE TABLE translations (key text, locale text, value text);
  INSERT INTO translations VALUES ('login.forgot_password', 'en', 'Forgot you password?'), ('login.password', 'de', 'Passwort'),
    ('errors.invalid_token', 'en', 'The link is too old.'), ('settings.api_key', 'en', 'API key');
  CREATE TABLE settings (key text PRIMARY KEY, value text);
  INSERT INTO settings VALUES ('smtp_password', 'heron');
  CREATE TABLE words (key text PRIMARY KEY, value text);
  INSERT INTO words VALUES ('smtp_password', 'Losung'), ('github_token', '${token}');
  CREATE TABLE notes (key text, value text, author text, password text);
  INSERT INTO notes VALUES ('smtp_password', 'Losung', 'heron', 'heron');
  CREATE VIEW listed_view AS TABLE settings;
  CREATE TABLE parent (key text, value text);
  ALTER TABLE settings INHERIT parent;
  CREATE FUNCTION setting(text) RETURNS text LANGUAGE sql STABLE AS 'SELECT value FROM settings WHERE key = $1'`,
);
await sql(
  app.adminUrl,
  `CREATE SCHEMA vault; CREATE TABLE vault.words AS TABLE settings; CREATE TABLE vault.shadowed AS TABLE settings;
  GRANT USAGE ON SCHEMA vault TO PUBLIC; GRANT ALL ON ALL TABLES IN SCHEMA vault TO app_read, app_write;
  CREATE TABLE shadowed AS TABLE settings; GRANT ALL ON shadowed TO app_read, app_write; GRANT app_app TO app_write`,
);
const entry = {
  ...app.entry,
  owner: "app_app",
  tablesWithoutSecrets: ["words", "notes", "listed_view", "parent", "vault.shadowed"],
  hiddenColumns: ["notes.author"],
  undo: { keepFor: "1h" },
};
await sql(app.adminUrl, grantsSql(openDatabase(entry).database.entry).join("\n"));

const write = { description: "Sets it", databases: "app", kind: "write", maxRows: 1 };
const namedQueries = [
  { ...write, name: "stop", sql: "UPDATE feature_flags SET value = 'disabled' WHERE name = 'oauth_refresh_token'" },
  { ...write, name: "word", sql: "UPDATE words SET value = 'Parole1' WHERE key = 'smtp_password'" },
  {
    ...write,
    name: "set",
    sql: "UPDATE feature_flags SET value = {to} WHERE name = 'oauth_refresh_token'",
    parameters: { to: { type: "string" } },
  },
];
const testEnv = await startTestEnv(
  { after },
  {
    config: (text) => stringify({ ...parse(withWrites({ ...app, entry })(text)), namedQueries }),
    slack: { limits: "off" },
  },
);
await testEnv.startBot({ pace: noRateLimit });

const say = (command: string) => sendCommand(testEnv, ana, `sql app ${command}`);

/** Returns the card and the direct messages. */
async function run(command: string): Promise<string> {
  const asked = await requestChange(testEnv, ana, `sql app ${command}`);
  await approve(testEnv, ben, asked);
  await eventually("its end", () => hasEnded(currentText(testEnv, asked)));
  await testEnv.idle();

  const direct = testEnv.slack.directMessages(ana).map(messageText);
  return [currentText(testEnv, asked), ...direct.filter((text) => text.includes(idOf(asked)))].join("\n");
}

test("switches and texts are written and read in a table that is not listed", async () => {
  await run("stop");
  assert.match(await run("-- TABLE feature_flags"), /disabled/);
  await run("--rows 1 -- UPDATE feature_flags SET value = 'enabled' WHERE name = 'oauth_refresh_token'");
  assert.equal(await readValue(app, "SELECT value FROM feature_flags"), "enabled");

  await run("--rows 1 -- INSERT INTO translations VALUES ('settings.api_key', 'de', 'API-Schlüssel')");
  const shown = await run("-- SELECT * FROM translations");
  for (const text of ["Forgot you password?", "Passwort", "The link is too old.", "API key", "API-Schlüssel"])
    assert.ok(shown.includes(text), shown);
  assert.doesNotMatch(shown, /redacted/);
});

test("a named query takes a flag's own word as its value", async () => {
  await run("set to=blue");
  assert.equal(await readValue(app, "SELECT value FROM feature_flags"), "blue");
});

test("a listed table shows and takes a doubtful value, under any alias and beside other tables", async () => {
  assert.match(
    await run("-- SELECT t FROM (SELECT w.value t FROM words w WHERE key = 'smtp_password') settings"),
    /Losung/,
  );
  const joined = await run("-- SELECT key, words.value, settings.value FROM words JOIN settings USING (key)");
  assert.match(joined, /Losung/);
  assert.doesNotMatch(joined, /heron/);

  const written = await run("--rows 1 -- UPDATE words SET value = 'Kennung' WHERE key = 'smtp_password' RETURNING *");
  assert.match(written, /is done/);
  assert.doesNotMatch(written, /redacted/);
  assert.match(await run(`--saved-rows ${/r-\w{7}/.exec(written)?.[0]}`), /Losung/);

  await run("word");
  assert.equal(await readValue(app, "SELECT value FROM words WHERE key = 'smtp_password'"), "Parole1");
});

test("Guarantee (databases): A table without secrets shows no value of another table, no token and no hidden column", async () => {
  const reads = [
    "TABLE words",
    "TABLE vault.words",
    "TABLE shadowed",
    "TABLE listed_view",
    "TABLE parent",
    "SELECT * FROM settings AS words",
    "WITH words AS (TABLE settings) TABLE words",
    "TABLE words UNION ALL TABLE settings",
    "SELECT key, setting(key) AS value FROM words",
    "SELECT key, value, password FROM notes",
  ];
  for (const text of reads) {
    const shown = await run(`-- ${text}`);
    assert.match(shown, /\[redacted/, text);
    assert.doesNotMatch(shown, /heron|ghp_/, text);
  }
  assert.match(await say("-- SELECT author FROM notes"), /may not read public\.notes\.author/);
});

test("Guarantee (databases): A table without secrets lets no secret be written to another table, and no token", async () => {
  const set = "SET value = 'hunter2' WHERE key = 'smtp_password'";
  for (const command of [
    ...["settings", "settings AS words", "vault.words", "shadowed", "listed_view", "parent"].map(
      (table) => `--max-rows 1 -- UPDATE ${table} ${set}`,
    ),
    `--max-rows 1 -- WITH other AS (UPDATE settings ${set}) UPDATE words ${set}`,
    "--max-rows 1 -- INSERT INTO settings VALUES ('imap_password', 'hunter2')",
    `--max-rows 1 -- ALTER TABLE words RENAME TO old; ALTER TABLE settings RENAME TO words; UPDATE words ${set}`,
    `-- EXPLAIN UPDATE shadowed ${set}`,
  ]) {
    const answer = await say(command);
    assert.match(answer, /under a key such as smtp_password is refused.*tablesWithoutSecrets/s, command);
    assert.doesNotMatch(answer, /hunter2/, command);
  }
  assert.match(
    await say(`--max-rows 1 -- UPDATE words SET value = '${token}' WHERE key = 'github_token'`),
    /credential/,
  );
});
