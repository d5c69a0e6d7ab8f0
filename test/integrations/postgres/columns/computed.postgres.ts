// Tests with psql that the grants of `init` hide what is computed from a hidden column, and nothing else.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { checkDatabases } from "../../../../src/cli/doctor/databases.ts";
import { grantsSql } from "../../../../src/cli/init/database-grants-sql.ts";
import { createDatabase, startDatabaseServer } from "../../../postgres/databases.ts";
import { configWithDatabases, openDatabase } from "../../../support/databases.ts";

const server = await startDatabaseServer({ after });
const bank = await createDatabase(
  server,
  "bank",
  `CREATE TABLE accounts (id int PRIMARY KEY, name text, iban text,
    country text GENERATED ALWAYS AS (left(iban, 2)) STORED, initial text GENERATED ALWAYS AS (left(name, 1)) STORED,
    tail text, "Tail Twice" text GENERATED ALWAYS AS (tail || tail) STORED, "Copy" jsonb, picked text, by_variable text,
    words tsvector, name_words tsvector, state text, changed_at timestamptz, shout text);
  CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$
    DECLARE digits text := lower(NEW.iban);
    BEGIN
      NEW.tail := right(NEW.IBAN, 4); -- NEW.shout := NEW.iban;
      NEW."Copy" = to_jsonb(NEW);
      SELECT upper(NEW.tail) INTO NEW.picked;
      NEW.by_variable := digits;
      SELECT upper(NEW.name) INTO NEW.shout;
      IF NEW.iban IS DISTINCT FROM OLD.iban THEN NEW.changed_at := now(); ELSE NEW.state := 'old'; END IF;
      RETURN NEW;
    END $$;
  CREATE TRIGGER fill BEFORE INSERT ON accounts FOR EACH ROW EXECUTE FUNCTION fill();
  CREATE TRIGGER words BEFORE INSERT ON accounts FOR EACH ROW
    EXECUTE FUNCTION tsvector_update_trigger(words, 'pg_catalog.simple', name, iban);
  CREATE TRIGGER name_words BEFORE INSERT ON accounts FOR EACH ROW
    EXECUTE FUNCTION tsvector_update_trigger(name_words, 'pg_catalog.simple', name);
  INSERT INTO accounts (id, name, iban) SELECT n, 'Ada', 'heron' FROM generate_series(1, 9) n;
  CREATE TABLE closed (id int, reversed text GENERATED ALWAYS AS (reverse(iban)) STORED) INHERITS (accounts);
  CREATE VIEW countries AS SELECT id, country FROM accounts;
  CREATE MATERIALIZED VIEW counted AS SELECT country, count(*) FROM countries GROUP BY 1;
  CREATE VIEW whole AS SELECT a::text FROM accounts a;
  CREATE VIEW initials AS SELECT id, initial FROM accounts;
  ANALYZE`,
);
const entry = { ...bank.entry, hiddenColumns: ["accounts.iban"] };

const program = join(dirname(server.place.programs.postgres), "psql");
const psql = (input: string): string =>
  execFileSync(program, ["-XAtq1", "-v", "ON_ERROR_STOP=1", "-f-", bank.adminUrl], { input, env: {}, stdio: "pipe" })
    .toString()
    .trim();

async function doctor(): Promise<string> {
  const findings = await checkDatabases({ config: configWithDatabases(entry), secrets: {} });
  return findings.map(({ level, saw }) => `${level} ${saw}`).join("\n");
}

test("Guarantee (databases): init grants no column that is computed from a hidden one", async () => {
  assert.match(await doctor(), /computed from hidden ones: .*accounts.country/);
  psql(grantsSql(openDatabase(entry).database.entry).join("\n"));
  assert.doesNotMatch(await doctor(), /^fail|computed from|not listed/m);

  const harmless = "id,name,initial,name_words,state,changed_at,shout";
  for (const role of [bank.users.read, bank.users.write]) {
    const granted = `SELECT attrelid::regclass, string_agg(attname, ',' ORDER BY attnum)
      FROM pg_attribute JOIN pg_class c ON c.oid = attrelid AND relnamespace = 'public'::regnamespace AND relkind <> 'i'
      WHERE attnum > 0 AND has_column_privilege('${role}', attrelid, attnum, 'SELECT') GROUP BY 1 ORDER BY 1`;
    assert.deepEqual(psql(granted).split("\n"), [`accounts|${harmless}`, `closed|${harmless}`, "initials|id,initial"]);
    const seen = psql(
      `SET ROLE ${role}; SELECT ${harmless} FROM accounts; SELECT * FROM pg_stats WHERE schemaname = 'public'`,
    );
    assert.match(seen, /Ada/);
    assert.doesNotMatch(seen, /eron/i);
  }
});
