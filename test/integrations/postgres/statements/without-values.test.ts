// Tests that no value of another session's query is shown.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { sqlParser } from "../../../../src/integrations/postgres/statements/index.ts";
import { runs } from "../../../support/property-runs.ts";
import { assertRows } from "./read.ts";

test("a query keeps its shape and its names", () =>
  assertRows(
    [
      ["SELECT *\n  FROM t /* ana */ WHERE a = 'x' AND b > -1.5 -- ben", "SELECT * FROM t WHERE a = ? AND b > -?"],
      ["update t set a = true, b = null where c is not null", "update t set a = ?, b = ? where c is not null"],
      ["SELECT E'\\'', U&'a', B'1', X'f', $a$b$a$, $1", "SELECT ?, ?, ?, ?, ?, $1"],
      ['SELECT "t"."a" FROM "t" WHERE "b" = "ana"', 'SELECT "t"."a" FROM "t" WHERE "?" = "?"'],
      ['SELECT trim(FROM "ana"), a IS DISTINCT FROM "ben"', 'SELECT trim(FROM "?"), a IS DISTINCT FROM "?"'],
      ['SELECT "ana@example.com".a', 'SELECT "?".a'],
      ["SELECT interval $1, extract($2 FROM a), date $3", "SELECT interval $1, extract($2 FROM a), date $3"],
      ["SELECT a FROM t WHERE b IN ($1 /*, ... */)", "SELECT a FROM t WHERE b IN ($1 )"],
      ["ALTER TABLE t ADD a int DEFAULT 5", "ALTER TABLE t ADD a int DEFAULT ?"],
      ["BEGIN; SET app.name = ana; DELETE FROM t;", "BEGIN; SET …; DELETE FROM t"],
      ["ALTER ROLE app PASSWORD 'x'", "ALTER ROLE …"],
      ["DO $$ BEGIN PERFORM 'x'; END $$", "DO …"],
      ["autovacuum: VACUUM public.t (to prevent wraparound)", "autovacuum: VACUUM public.t"],
      ["", ""],
    ],
    sqlParser.withoutValues,
  ));

test("text that is cut or is not SQL shows less", () =>
  assertRows(
    [
      ["SELECT 'é', a FROM t WHERE b = 'an", "SELECT ?, a FROM t WHERE b = …"],
      ["SELECT a, $x$ ana $$", "SELECT a, …"],
      ["SELECT a /* ana /* */ ben", "SELECT a …"],
      ["SELECT a, E'ana\\u00", "SELECT a, …"],
      [`SELECT a FROM t${" ".repeat(1_001)}ORDER B`, "SELECT a FROM t ORDER …"],
      ["SELECT a FROM t WHERE b = Ana Smith", "SELECT …"],
      ["SELECT 'O'Brien'", "SELECT ? …"],
      ["SELECT 'the boys' toys'", "SELECT ? …"],
      ["SELECT 'a\\', ana, \\'b'", "SELECT …"],
      ["SELECT 'a\\', ana --'", "SELECT ? …"],
      ["SELECT a\0ana", "SELECT a …"],
      ["ana", "…"],
      ["<insufficient privilege>", "…"],
    ],
    sqlParser.withoutValues,
  ));

test("Guarantee (secrets): no value of a query is shown, wherever its text is cut", async () => {
  const piece = fc.constantFrom("marked", " marked ", "'", '"', "\\", "$$", "--", "/*", "*/", ";", "\n", "é😀", ", ");
  const content = fc.array(piece, { maxLength: 5 }).map((pieces) => `marked${pieces.join("")}marked`);
  const quote = (text: string) => `'${text.replaceAll("'", "''")}'`;
  const escaped = (text: string) => `'${text.replace(/['\\]/g, "\\$&")}'`;
  const spellings: readonly ((text: string) => string)[] = [
    quote,
    // As a session with standard_conforming_strings off writes it.
    escaped,
    (text) => `E${escaped(text)}`,
    (text) => `U&${quote(text.replaceAll("\\", "\\\\"))}`,
    (text) => `${quote(text)}\n${quote(text)}`,
    (text) => `$q$${text}$q$`,
    (text) => `"${text.replaceAll('"', '""')}"`,
    (text) => `/* ${text.replaceAll("*", "")} */ 777`,
    (text) => `777.777e7 -- ${text.replaceAll("\n", "")}\n`,
  ];
  const value = fc.tuple(fc.constantFrom(...spellings), content).map(([spell, text]) => spell(text));
  const shape = fc.constantFrom(
    "SELECT @, f(@) FROM t WHERE a IN (@)",
    "UPDATE t SET a = @ WHERE b = @; INSERT INTO t VALUES (@)",
    "ALTER ROLE app PASSWORD @ VALID UNTIL @",
    "SET app.name = marked; DO @",
    "COPY t FROM PROGRAM @",
    "SELEC @ marked @",
  );
  await fc.assert(
    fc.property(shape, fc.array(value, { minLength: 3, maxLength: 3 }), fc.nat(), async (query, values, cut) => {
      const rest = [...values];
      const bytes = Buffer.from(query.replaceAll("@", () => rest.pop() ?? ""));
      const part = bytes.toString("utf8", 0, cut % bytes.length);
      for (const text of [String(bytes), part, `${" ".repeat(1_023 - Buffer.byteLength(part))}${part}`])
        assert.doesNotMatch(await sqlParser.withoutValues(text), /mar|ked|7|é/, text.trimStart());
    }),
    { numRuns: runs(1_000) },
  );
});
