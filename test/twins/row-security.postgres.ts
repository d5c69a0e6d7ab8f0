// Runs migrations over tables with row security through the bot and through psql as the owner. No row may be lost.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startTwins } from "./twins.ts";

/** The bot's login sees two of its six rows. */
const secured = (name: string) => `
  CREATE TABLE ${name} AS SELECT n AS id, 'word ' || n AS word FROM generate_series(1, 6) n;
  ALTER TABLE ${name} ADD PRIMARY KEY (id), ENABLE ROW LEVEL SECURITY;
  CREATE POLICY few ON ${name} USING (id <= 2);`;

const twins = await startTwins({ after });
await twins.setUp(`
  ${["colours", "shapes", "sizes", "moods", "teams", "tasks", "drafts", "towns"].map(secured).join("")}
  CREATE TABLE players AS SELECT n AS id, n * 3 AS team FROM generate_series(1, 3) n;
  CREATE TABLE stock (n int CONSTRAINT positive CHECK (n > 0));
  CREATE PROCEDURE finish_tasks() LANGUAGE sql AS $$ UPDATE tasks SET word = 'finished' $$;
  CREATE FUNCTION hold_tasks() RETURNS void LANGUAGE sql AS $$ UPDATE tasks SET word = 'held' $$;
  CREATE FUNCTION drop_check(name text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
    IF EXISTS (SELECT FROM information_schema.constraint_column_usage WHERE constraint_name = name) THEN
      EXECUTE format('ALTER TABLE stock DROP CONSTRAINT %I', name);
    END IF;
  END $$`);

/** The bot refuses each before the card, and offers `--as-owner`. */
const offered = [
  ["a copy and a drop", "CREATE TABLE hues (LIKE colours); INSERT INTO hues TABLE colours; DROP TABLE colours"],
  ["a moved column", "ALTER TABLE shapes ADD term text; UPDATE shapes SET term = word; ALTER TABLE shapes DROP word"],
  ["a rename and an update", "ALTER TABLE sizes RENAME TO widths; UPDATE widths SET word = 'wide'"],
  ["a delete of orphans", "DELETE FROM players WHERE NOT EXISTS (SELECT FROM teams WHERE teams.id = team)"],
  ["a helper with DDL", "ALTER TABLE stock ADD note text; SELECT drop_check('positive')"],
  [
    "a copy that catches all errors",
    `CREATE TABLE tempers (LIKE moods);
    DO $$ BEGIN INSERT INTO tempers TABLE moods; EXCEPTION WHEN others THEN NULL; END $$;
    DROP TABLE moods`,
  ],
  ["a backfill", "UPDATE towns SET word = upper(word)", "--batch 4 --max-rows 6"],
];

for (const [name, text, flags = "--max-rows 20"] of offered)
  test(`${name}: the dumps are equal`, async () => {
    const { verdict, bot, differences } = await twins.play(text, flags);
    assert.equal(verdict, "same", [bot, ...differences].join("\n"));
  });

/** Only the server finds these. `failed` means that the dump is as it was. */
const rolledBack = [
  ["a procedure", "CALL finish_tasks()", "--max-rows 20"],
  ["a function", "SELECT hold_tasks()", "--write --max-rows 20"],
  [
    "a copy in a block",
    "CREATE TABLE texts (LIKE drafts); DO $$ BEGIN INSERT INTO texts TABLE drafts; END $$; DROP TABLE drafts",
    "--max-rows 20",
  ],
];

for (const [name, text, flags] of rolledBack)
  test(`${name} is rolled back, and its card names the ways on`, async () => {
    const { verdict, bot } = await twins.play(text, flags);
    assert.equal(verdict, "failed", bot);
    assert.match(bot, /Rolled back.*Row security on \w+ applies.*Add --as-owner.*app.tenant.*--login-view/s);
  });

test("as the owner, a procedure and a temporary copy see all rows", async () => {
  const text = `CALL finish_tasks();
    CREATE TEMP TABLE kept ON COMMIT DROP AS TABLE teams;
    UPDATE tasks SET word = tasks.word || kept.word FROM kept WHERE kept.id = tasks.id`;
  const { verdict, bot } = await twins.play(`BEGIN; ${text}; COMMIT`, "--as-owner --max-rows 20");
  assert.equal(verdict, "same", bot);
});
