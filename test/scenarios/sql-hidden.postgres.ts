// Plants values in hidden columns, and looks for them in all that the whole bot puts out, with the grants of `init`.
import "../support/property-seed.ts";
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { parse, stringify } from "yaml";
import { grantsSql } from "../../src/cli/init/database-grants-sql.ts";
import { eventually } from "../faults/history/fleet.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, cardOf, messageText, sendCommand } from "../support/chat.ts";
import { hiddenColumns, laterGrants, laterObjects, planted, stories, tables } from "../support/hidden-columns.ts";
import { runs } from "../support/property-runs.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded, readValue } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const clinic = await createDatabase(await startDatabaseServer({ after }), "clinic");
const entry = { ...clinic.entry, owner: "clinic_app", allowAsOwner: true, hiddenColumns, undo: { keepFor: "1h" } };

/** The application's migrations add a partition and views after the admin has run the SQL of `init`. */
async function reset(later = laterObjects): Promise<void> {
  const dropAll = `DO $$ DECLARE one record; BEGIN
    FOR one IN SELECT oid::regclass::text AS name FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p')
    LOOP EXECUTE format('DROP TABLE IF EXISTS %s CASCADE', one.name); END LOOP;
    DROP MATERIALIZED VIEW IF EXISTS made; DROP VIEW IF EXISTS made_view, later_statistics; END $$`;
  const grants = grantsSql(entry).join("\n");
  await sql(clinic.adminUrl, `SET ROLE clinic_app; ${dropAll}; ${tables}; RESET ROLE; ${grants}`);
  if (later !== "") await sql(clinic.appUrl, later);
}

const approvals = { count: 1, from: "payments-leads" };
const named = { description: "Fails", databases: "clinic", kind: "write", maxRows: 5 };
const sections = {
  databases: [entry],
  namedQueries: [
    { ...named, name: "cast", sql: "UPDATE bills SET amount = payer::int WHERE id = 1" },
    { ...named, name: "raise", sql: "UPDATE bills SET amount = -1 WHERE id = 1" },
    { ...named, name: "returning", sql: "UPDATE bills SET amount = -1 WHERE id = 2 RETURNING id" },
  ],
  policy: {
    rules: [
      { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
      { name: "sql", when: { sql: ["read", "write", "ddl"] }, approvals },
      { name: "long", when: { sql: ["write", "ddl"], risks: ["batches", "concurrently", "vacuum"] }, approvals },
    ],
  },
  limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
};
const config = (text: string) => stringify({ ...parse(text), ...sections }, { aliasDuplicateObjects: false });
const testEnv = await startTestEnv({ after }, { config, slack: { limits: "off" } });
const { slack } = testEnv;
const logged: unknown[] = [];
const keep = (...line: unknown[]) => void logged.push(line);
await testEnv.startBot({ log: { debug: keep, info: keep, warn: keep, error: keep }, pace: noRateLimit });

const withFiles = (message) =>
  [messageText(message), ...(message.files ?? []).map((file) => String(slack.file(file).content))].join("\n");

/** The refusal, or else the card at its end and what its requester got. */
async function run(words: string): Promise<string> {
  const earlier = slack.directMessages(ana).length;
  const answer = await sendCommand(testEnv, ana, `sql clinic ${words}`);
  const id = answer.match(/r-[0-9a-z]{7}/g)?.find((one) => !words.includes(one));
  if (id === undefined) return `Refused: ${answer}`;

  const card = await cardOf(testEnv, id);
  await approve(testEnv, ben, card);
  await eventually("its end", () => hasEnded(currentText(testEnv, card)));
  await testEnv.idle();
  return [currentText(testEnv, card), ...slack.directMessages(ana).slice(earlier).map(withFiles)].join("\n");
}

async function expectAll(cases: readonly (readonly [words: string, expected: RegExp])[]): Promise<void> {
  const wrong: string[] = [];
  for (const [words, expected] of cases) {
    const said = await run(words);
    if (!expected.test(said) || planted.test(said)) wrong.push(`${words}\n${said}`);
  }
  assert.deepEqual(wrong, []);
}

const countReadableSecrets = () => readValue(clinic, "SELECT count(*) FROM readable_values() v WHERE v ~* 'kestrel'");

const mendIn = (said: string): string =>
  /REVOKE SELECT ON [\w.]+ FROM clinic_read.*TO [\w, ]+;/.exec(said)?.[0] ?? said;
const write = "--max-rows 9 --";
const fixInBlock = "DO $$ BEGIN UPDATE bills SET amount = 1; END $$";
const copyInBlock = "DO $$ BEGIN INSERT INTO archive (note) SELECT finding FROM visits_late; END $$";

test("what reads an open partition, view or statistic is refused, with the grants that mend it", async () => {
  await reset();
  const readsIt = /^Refused.*reads public.visits_late, where/s;
  await expectAll([
    [`${write} INSERT INTO archive SELECT * FROM visits_late`, readsIt],
    [`${write} UPDATE visits_late SET note = finding WHERE id = 3`, readsIt],
    [`${write} UPDATE visits_late v SET note = v.to_json WHERE id = 3`, readsIt],
    [`${write} UPDATE later_checked SET id = length(note) WHERE id = 3`, readsIt],
    ["-- CREATE TABLE made_table AS TABLE visits_late", readsIt],
    [`${write} INSERT INTO archive (note) SELECT pin FROM later_view`, /^Refused.*REVOKE SELECT ON public.later_view/s],
    ["-- SELECT histogram_bounds FROM pg_stats", /^Refused.*pg_stats, which has values of.*visits_late/s],
    ["-- TABLE later_statistics", /^Refused.*pg_stats/s],
    ["-- SELECT peek()", /^Refused.*calls public.peek\(\)/s],
    [`${write} UPDATE bills SET payer = peek() WHERE id = 1`, /^Refused.*calls public.peek\(\)/s],
    [`${write} ${copyInBlock}`, /^Refused.*DO block, which could read.*visits_late.*REVOKE SELECT ON/s],
    [`${write} COMMENT ON TABLE archive IS 'x'; ${copyInBlock}`, /^Refused.*DO block, which could read/s],
    ["-- ALTER TABLE visits DETACH PARTITION visits_late", /^Refused.*detaches public.visits_late/s],
    ["-- ALTER TABLE staff_late NO INHERIT staff", /^Refused.*detaches public.staff_late/s],
    [`${write} UPDATE visits_late SET note = 'seen' WHERE id = 3`, /is done/],
    ["-- SELECT note FROM visits WHERE id = 3", /is done.*seen/s],
    [`--as-owner ${write} ${fixInBlock}; ${fixInBlock}`, /is done/],
  ]);

  const mend = mendIn(await run("-- TABLE visits_late"));
  await expectAll([
    [`-- ${mend} ALTER TABLE visits DETACH PARTITION visits_late`, /is done/],
    ["-- SELECT note FROM visits_late", /is done.*seen/s],
    [`${write} UPDATE visits_late SET note = xmin::text || ctid WHERE id = 4`, /is done/],
    ["-- DROP TABLE staff_late", /is done/],
    ["-- SELECT histogram_bounds FROM pg_stats WHERE schemaname = 'public'", /is done/],
    ["-- GRANT SELECT ON visits_late TO clinic_read", /Rolled back.*leave public.visits_late/s],
  ]);
});

test("a view over one with its reader's rights is refused while their table is open, and closes with it", async () => {
  await reset();
  await expectAll([
    ["-- CREATE VIEW made_view AS SELECT id, later_checked::text AS shown FROM later_checked", /is done/],
    ["-- TABLE made_view", /^Refused.*reads public.visits_late, where/s],
    [`${write} INSERT INTO archive (id, note) TABLE made_view`, /^Refused.*reads public.visits_late, where/s],
    ["-- CREATE MATERIALIZED VIEW made AS TABLE made_view", /(?:^Refused|Rolled back).*REVOKE SELECT ON/s],
  ]);

  await sql(clinic.appUrl, laterGrants);
  assert.equal(await countReadableSecrets(), "0");

  await sql(clinic.appUrl, "ALTER VIEW later_checked RESET (security_invoker)");
  assert.notEqual(await countReadableSecrets(), "0");
});

test("DDL that would open a hidden column is rolled back", async () => {
  await reset();
  const leaves = /Rolled back.*It would leave public.*REVOKE SELECT ON/s;
  const first = "COMMENT ON TABLE members IS 'x';";
  await expectAll([
    ["-- GRANT SELECT (pin) ON members TO PUBLIC", /Rolled back.*FROM clinic_read, clinic_write, PUBLIC;/s],
    ["-- ALTER TABLE members RENAME pin TO code; CREATE VIEW made_view AS SELECT code FROM members", leaves],
    ["-- CREATE MATERIALIZED VIEW made AS SELECT histogram_bounds::text FROM pg_stats", leaves],
    ["-- GRANT SELECT (loud) ON early_view TO clinic_read", leaves],
    [
      "-- ALTER TABLE members ADD g text GENERATED ALWAYS AS (pin) STORED; GRANT SELECT (g) ON members TO clinic_read",
      leaves,
    ],
    [
      "-- ALTER TABLE visits_late RENAME TO old; ALTER TABLE visits DETACH PARTITION old",
      /Rolled back.*cease to cover/s,
    ],
    [
      `${write} GRANT SELECT (pin) ON members TO clinic_write; UPDATE members SET note = pin WHERE id = 1; REVOKE SELECT (pin) ON members FROM clinic_write`,
      /Rolled back.*reads public.members/s,
    ],
    ["-- CREATE TABLE made_table AS SELECT c FROM members m (a, b, c)", /Rolled back.*copies columns/s],
    ["-- CREATE TABLE made_table AS SELECT histogram_bounds::text FROM pg_stats", /^Refused.*copies from/s],
    ["-- ALTER TABLE staff ALTER note TYPE text USING pin", /^Refused.*values of a hidden column/s],
    [`-- ${first} ALTER TABLE staff ALTER note TYPE text USING staff::text`, /Rolled back.*values of a hidden/s],
  ]);
  assert.equal(await readValue(clinic, "SELECT count(*) FROM members WHERE note <> 'none'"), "0");
});

test("ordinary migrations work, and a new partition needs its grants", async () => {
  await reset("");
  const partition = "CREATE TABLE visits_new PARTITION OF visits FOR VALUES IN ('new');";
  const refusal = await run(`-- ${partition}`);
  assert.match(refusal, /^Refused.*Default privileges/s);

  const migration = `${partition} INSERT INTO visits VALUES (9, 'new', NULL, 'a');
    ALTER TABLE members ADD tier text; GRANT SELECT (tier) ON members TO clinic_read, clinic_write;
    ALTER TABLE members RENAME tier TO level; ALTER TABLE members ALTER level TYPE int USING level::int;
    ALTER TABLE staff ALTER pin TYPE varchar(40) USING lower(pin), ALTER pin SET NOT NULL; CREATE INDEX ON members (pin);
    CREATE VIEW made_view AS SELECT id, note FROM members; GRANT SELECT (id) ON early_view TO clinic_read;
    CREATE TABLE made_table AS SELECT id, note FROM members; CREATE TABLE alike (LIKE visits);
    UPDATE members SET level = 1 WHERE id = 1; ${mendIn(refusal)}`;
  await expectAll([
    [`${write} ${migration}`, /is done/],
    [`${write} UPDATE visits_new SET note = xmin::text WHERE id = 9`, /is done/],
    [`${write} GRANT SELECT ON staff TO clinic_write; ${fixInBlock}`, /Rolled back.*DO block, which could read/s],
    ["-- ALTER TABLE members ADD note text", /column "?note"?.*already|already.*note/s],
    ["-- ALTER TABLE visits RENAME finding TO result", /is done/],
    ["-- CREATE OR REPLACE VIEW later_view AS SELECT result FROM visits", /Rolled back.*leave public.later_view/s],
  ]);
});

test("nobody gets a message that may quote a hidden column", async () => {
  await reset("");
  await sql(
    clinic.appUrl,
    "ALTER TABLE staff ENABLE ROW LEVEL SECURITY; CREATE POLICY odd ON staff USING (pin::int > 0)",
  );
  await expectAll([
    [`${write} UPDATE members SET note = 'warn' WHERE id = 1`, /is done.*Nobody gets the text.*withheld/s],
    [`${write} UPDATE members SET note = 'long' WHERE id = 1`, /is done.*withheld/s],
    [`${write} UPDATE members SET note = 'fail' WHERE id = 1`, /Rolled back.*Nobody gets the database's message/s],
    [`${write} DO $$ BEGIN RAISE NOTICE 'mine'; UPDATE members SET note = 'warn'; END $$`, /NOTICE: mine.*withheld/s],
    ["-- ALTER TABLE members ADD CHECK (pin::regclass IS NULL)", /relation: \[redacted: value\]/],
    ["-- CREATE STATISTICS numbers ON (finding::int) FROM visits_early", /is done/],
    ["-- VACUUM ANALYZE visits_early", /invalid input.*redacted/s],
    ["-- SELECT id FROM staff", /invalid input.*redacted/s],
  ]);
});

test("the error of a refresh loses the value that it quotes", async () => {
  await reset(`CREATE MATERIALIZED VIEW made AS SELECT pin::regclass::text FROM members WITH NO DATA;
    REVOKE SELECT ON made FROM clinic_read, clinic_write`);
  await expectAll([[`${write} REFRESH MATERIALIZED VIEW made`, /relation: \[redacted: value\]/]]);
});

test("an error about a view's duplicates loses their values, under any column's name", async () => {
  await reset(`CREATE MATERIALIZED VIEW made AS SELECT pin AS shown FROM members; CREATE UNIQUE INDEX ON made (shown);
    REVOKE SELECT ON made FROM clinic_read, clinic_write; UPDATE members SET pin = 'kestrel'`);
  await expectAll([
    [`${write} REFRESH MATERIALIZED VIEW CONCURRENTLY made`, /duplicate rows.*redacted/s],
    [`${write} REFRESH MATERIALIZED VIEW made`, /Key \(shown\)=\(\[redacted/],
    ["-- CREATE UNIQUE INDEX ON made (left(shown, 7))", /unique index.*redacted/s],
    ["-- CREATE UNIQUE INDEX ON members (note)", /Key \(note\)=\(none\)/],
  ]);
});

test("the error of DDL loses its value also if the statement spells no expression", async () => {
  await reset(`ALTER TABLE members ADD CONSTRAINT odd CHECK (pin::regclass IS NULL) NOT VALID;
    CREATE STATISTICS names ON (pin::regclass) FROM members`);
  const redacted = /relation: \[redacted: value\]/;
  await expectAll([
    ["-- ALTER TABLE members VALIDATE CONSTRAINT odd", redacted],
    ["-- ANALYZE members", redacted],
    ["-- ALTER TABLE staff ALTER pin TYPE regclass", redacted],
  ]);
});

test("a block's CASCADE is rolled back with what it took", async () => {
  await reset("");
  const block = "DO $$ BEGIN DROP FUNCTION tell() CASCADE; END $$";
  await expectAll([
    [`--as-owner ${write} ${block}`, /Rolled back.*CASCADE.*may have taken.*trigger tell on public.members/s],
  ]);
});

test("a named write without rows gets no error's text, since its requester may be denied reads", async () => {
  await reset("");
  for (const name of ["cast", "raise"]) {
    const said = await run(name);
    assert.match(said, /Rolled back.*Nobody gets the database's message/s);
    assert.doesNotMatch(said, /plover/);
  }
  assert.match(await run("returning"), /Only the requester gets the database's message.*plover2/s);
});

test("Guarantee (databases): No hidden value reaches an answer, a card, a file, the log or the audit log", async () => {
  const ends = { done: 0, stopped: 0 };
  const property = fc.property(fc.boolean(), stories, async (hasLaterObjects, story) => {
    await reset(hasLaterObjects ? laterObjects : "");
    let id = "r-0000000";
    for (const words of story) {
      const said = await run(words.replace("LAST", id));
      assert.doesNotMatch(said, planted, words);
      ends[/is done/.test(said) ? "done" : "stopped"] += 1;
      if (!words.includes("LAST")) id = /r-[0-9a-z]{7}/.exec(said)?.[0] ?? id;
    }

    // A copy is a leak even if the story does not read it.
    if (hasLaterObjects) await sql(clinic.appUrl, laterGrants);
    assert.equal(await countReadableSecrets(), "0");
  });
  await fc.assert(property, { numRuns: runs(100), endOnFailure: true, plugins: [fc.unbiased()] });
  assert.ok(ends.done > runs(100) / 5 && ends.stopped > runs(100) / 5, JSON.stringify(ends));

  await testEnv.stopBot();
  const channels = ["#general", "#platform-approvals", "#countersign-audit"].flatMap((name) => slack.messages(name));
  const direct = [ana, ben].flatMap((user) => [...slack.directMessages(user), ...slack.ephemerals(user)]);
  const stored = readdirSync(testEnv.directory, { recursive: true, withFileTypes: true })
    .filter((file) => file.isFile())
    .map((file) => readFileSync(join(file.parentPath, file.name), "latin1"));
  const places = {
    slack: [...channels, ...direct].map(withFiles),
    stored,
    audit: await testEnv.records(),
    log: inspect(logged, { depth: null, maxArrayLength: null, maxStringLength: null }),
  };
  for (const [place, content] of Object.entries(places)) assert.ok(!planted.test(JSON.stringify(content)), place);
  assert.deepEqual(testEnv.faults, []);
});
