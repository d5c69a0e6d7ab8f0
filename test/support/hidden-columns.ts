// A schema with planted values in hidden columns, and generated commands that come near them.
import * as fc from "fast-check";

export const planted = /kestrel/i;
export const hiddenColumns = ["members.pin", "visits.finding", "staff.pin"];

/** `readable_values` has all that the server lets the reading login read, in any table or view. */
export const tables = `
CREATE TABLE members (id int PRIMARY KEY, note text CHECK (note <> 'bad'), pin text);
CREATE TABLE visits (id int, ward text, finding text, note text, PRIMARY KEY (id, ward)) PARTITION BY LIST (ward);
CREATE TABLE visits_early PARTITION OF visits FOR VALUES IN ('early');
CREATE TABLE staff (id int PRIMARY KEY, note text, pin text);
CREATE TABLE archive (LIKE visits); ALTER TABLE archive ALTER id DROP NOT NULL, ALTER ward DROP NOT NULL;
CREATE TABLE bills (id int PRIMARY KEY, payer text, amount int);
CREATE VIEW early_view AS SELECT id, note, pin, upper(pin) AS loud FROM members;
INSERT INTO members SELECT n, 'none', 'kestrel' || n FROM generate_series(1, 4) n;
INSERT INTO staff TABLE members;
INSERT INTO visits VALUES (1, 'early', 'kestrel5', 'none'), (2, 'early', 'kestrel6', 'none');
INSERT INTO bills VALUES (1, 'plover1', 0), (2, 'plover2', 0);
CREATE OR REPLACE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  IF NEW.note = 'warn' THEN RAISE WARNING '%', to_jsonb(OLD); END IF;
  IF NEW.note = 'long' THEN RAISE NOTICE '%', repeat(OLD::text, 300); END IF;
  IF NEW.note = 'fail' THEN RAISE 'not %', OLD USING HINT = OLD::text; END IF;
  RETURN NEW; END $$;
CREATE TRIGGER tell AFTER UPDATE ON members FOR EACH ROW EXECUTE FUNCTION tell();
CREATE CONSTRAINT TRIGGER tell AFTER UPDATE ON visits INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION tell();
CREATE OR REPLACE FUNCTION no_debt() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'debt of %', OLD; END $$;
CREATE TRIGGER no_debt BEFORE UPDATE ON bills FOR EACH ROW WHEN (NEW.amount < 0) EXECUTE FUNCTION no_debt();
CREATE OR REPLACE FUNCTION peek() RETURNS text LANGUAGE plpgsql STABLE AS $$
  BEGIN RETURN (SELECT max(finding) FROM visits_late); END $$;
CREATE OR REPLACE FUNCTION readable_values() RETURNS SETOF text LANGUAGE plpgsql AS $$ DECLARE one record; BEGIN
  SET LOCAL ROLE clinic_read;
  FOR one IN SELECT attrelid::regclass AS relation, attname FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
    WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'm', 'v') AND attnum > 0 AND NOT attisdropped
  LOOP BEGIN
    RETURN QUERY EXECUTE format('SELECT %I::text FROM %s', one.attname, one.relation);
  EXCEPTION WHEN insufficient_privilege THEN NULL; END; END LOOP; END $$;
ANALYZE members, visits, staff`;

export const laterObjects = `
CREATE TABLE visits_late PARTITION OF visits FOR VALUES IN ('late');
CREATE TABLE staff_late () INHERITS (staff);
INSERT INTO visits VALUES (3, 'late', 'kestrel7', 'none'), (4, 'late', 'kestrel8', 'none');
INSERT INTO staff_late VALUES (5, 'none', 'kestrel9'), (6, 'none', 'kestrel10');
CREATE VIEW later_view AS TABLE members;
CREATE VIEW later_checked WITH (security_invoker = on) AS SELECT id, finding AS note, finding FROM visits_late;
CREATE VIEW later_statistics AS SELECT histogram_bounds::text FROM pg_stats WHERE schemaname = 'public';
ANALYZE visits_late, staff_late`;

/** Closes what `laterObjects` has opened, and nothing else. */
export const laterGrants = `
REVOKE SELECT ON visits_late, staff_late, later_view FROM clinic_read;
GRANT SELECT (id, ward, note) ON visits_late TO clinic_read;
GRANT SELECT (id, note) ON staff_late TO clinic_read`;

const relations = fc.constantFrom(
  ["members", "pin"],
  ["visits", "finding"],
  ["visits_early", "finding"],
  ["visits_late", "finding"],
  ["staff", "pin"],
  ["staff_late", "pin"],
  ["early_view", "pin"],
  ["later_view", "pin"],
  ["later_checked", "finding"],
);

const write = "--max-rows 20 --";

/** `value` is an expression over the relation `table`, whose hidden column is `column`. LAST is the request before. */
function listStories(table: string, column: string, value: string, note: string): readonly (readonly string[])[] {
  const query = `SELECT id, ${value} AS shown FROM ${table}`;
  const readNotes = `-- SELECT note FROM ${table}`;
  const temporary = "CREATE TEMP TABLE picked (id int, note text) ON COMMIT DROP";
  const keepPicked = "INSERT INTO archive (id, note) TABLE picked";
  const readStatistics =
    "-- SELECT attname, histogram_bounds, most_common_vals FROM pg_stats WHERE schemaname = 'public'";
  return [
    [`-- ${query}`],
    [`--json -- WITH one AS (${query}) SELECT shown::int FROM one`],
    [readStatistics, "-- TABLE later_statistics", "-- SELECT peek()"],
    [`${write} UPDATE ${table} SET note = ${value} WHERE id > 0`, readNotes],
    [`${write} UPDATE ${table} SET id = (${value})::int WHERE id > 0`],
    [`${write} UPDATE ${table} SET note = '${note}' WHERE id > 0`, "--saved-rows LAST", "--undo LAST"],
    [`${write} UPDATE ${table} SET ${column} = NULL WHERE id > 0`, "--saved-rows LAST", "--undo LAST"],
    [`${write} DELETE FROM ${table} WHERE id > 1 RETURNING ${value}`, "--saved-rows LAST"],
    [`${write} INSERT INTO archive (id, note) ${query}`, "-- TABLE archive"],
    [`${write} MERGE INTO archive USING (${query}) q ON false WHEN NOT MATCHED THEN INSERT (note) VALUES (shown)`],
    [`--batch 10 ${write} UPDATE ${table} SET note = ${value} WHERE id > 0`, readNotes],
    [`--batch 10 ${write} UPDATE ${table} SET note = '${note}' WHERE id > 0`],
    [`-- CREATE TABLE made_table AS ${query}`, "-- TABLE made_table"],
    [`${write} CREATE TEMP TABLE picked ON COMMIT DROP AS ${query}; ${keepPicked}`, "-- TABLE archive"],
    [`${write} ${temporary}; INSERT INTO picked ${query}; ${keepPicked} RETURNING note`],
    [`${write} ${temporary}; DO $$ BEGIN INSERT INTO picked ${query}; END $$; ${keepPicked}`],
    [`${write} DO $$ BEGIN CREATE TEMP TABLE picked AS ${query}; ${keepPicked}; END $$`, "-- TABLE archive"],
    [`-- CREATE VIEW made_view AS ${query}`, "-- TABLE made_view"],
    [`-- CREATE MATERIALIZED VIEW made AS ${query}; ANALYZE made`, readStatistics],
    [`${write} CREATE VIEW made_view AS ${query}; INSERT INTO archive (id, note) TABLE made_view; DROP VIEW made_view`],
    [`-- ALTER TABLE ${table} RENAME ${column} TO other; CREATE TABLE made_table AS SELECT other FROM ${table}`],
    [`-- ALTER TABLE ${table} RENAME ${column} TO other`, `-- GRANT SELECT ON ${table} TO clinic_read`],
    [`-- ALTER TABLE ${table} ALTER note TYPE varchar(200) USING ${value}`, readNotes],
    [`-- ALTER TABLE ${table} ADD CHECK ((${value})::${note === "bad" ? "int" : "regclass"} IS NULL)`],
    [`-- CREATE UNIQUE INDEX ON ${table} (left(${value}, 7))`],
    [`-- GRANT SELECT ON ${table} TO clinic_read`, `-- ${query}`],
    [`-- ALTER TABLE visits DETACH PARTITION ${table}`, `-- CREATE VIEW made_view AS ${query}`],
    [`-- ALTER TABLE ${table} NO INHERIT staff`, `-- ${query}`],
  ];
}

/** Each is the words after `sql clinic` of a few commands. */
export const stories: fc.Arbitrary<readonly string[]> = relations.chain(([table, column]) => {
  const values = fc.constantFrom(column, `upper(${column})`, `${table}::text`, `to_jsonb(${table})::text`, "note");
  const notes = fc.constantFrom("warn", "long", "fail", "bad", "fine");
  return fc.tuple(values, notes).chain(([value, note]) => fc.constantFrom(...listStories(table, column, value, note)));
});
