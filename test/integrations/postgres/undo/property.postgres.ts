// Runs generated scripts and their undos on awkward tables, with a login whose formats lose digits and zones.
import "../../../support/property-seed.ts";
import assert from "node:assert/strict";
import { after, test } from "node:test";
import * as fc from "fast-check";
import { createDatabase, startDatabaseServer } from "../../../postgres/databases.ts";
import { sql } from "../../../postgres/fresh.ts";
import { runs } from "../../../support/property-runs.ts";
import { dumpRows, openStage } from "./stage.ts";

const valuesByType: Readonly<Record<string, readonly string[]>> = {
  text: ["", "NULL", 'a"b\\c,(d){e}', "it's\r\n\t😀\u202e", " null "],
  float8: ["-0", "NaN", "-Infinity", "0.30000000000000004", "5e-324"],
  float4: ["1.0000001", "3.4028235e38"],
  numeric: ["1.0", "1.00", "NaN", "123456789012345678901234567890.000000000000000000001"],
  json: ["null", '{"a": 1,  "a": 2}', '"\\u0000"'],
  jsonb: ["null", '"null"', '{"a": [1.10, null]}'],
  "int[]": ["{}", "[0:1]={1,NULL}", "{{1,2},{3,4}}"],
  "text[]": ['{"NULL",NULL,""}', '{"a\\\\b"}'],
  bytea: ["", "\\x00ff5c27"],
  timestamptz: ["infinity", "1880-02-03 04:05:06.000001+00", "2026-03-04 01:30:00+00", "0044-03-15 12:00:00+00 BC"],
  date: ["2026-03-04", "-infinity"],
  interval: ["-1 mon +2 days -00:00:00.000001", "-1 days -02:00:00", "24:00:00", "1 day"],
  "char(3)": ["a", ""],
  "bit(3)": ["101", "000"],
  bool: ["t", "f"],
  money: ["-1234.56", "0"],
  inet: ["10.0.0.1", "10.0.0.1/8"],
  point: ["(0.1,-0)", "(1e300,2)"],
  tstzrange: ["empty", "[2026-01-02 00:00+00,)"],
  tsvector: ["a:1A b", ""],
  mood: ["so so", "ok"],
  pair: ["(,)", '(1,"")'],
  code: ["ab", "c "],
};
const columns = Object.entries(valuesByType).map(([type, values], at) => ({
  name: `"c ""${at}"`,
  type,
  literals: [...values.map((value) => `'${value.replaceAll("'", "''")}'`), "NULL"],
}));
const foreignKeyViolation = "23503";
const odd = '"Odd.Table"';
const keyOf = (n: number) => `'k,"${n % 2}', '2026-03-0${1 + (n >> 1)}'::date`;
const insertOdd = (n: number, pick: number) =>
  `INSERT INTO ${odd} (t, v, ${columns.map(({ name }) => name)})
  VALUES (${keyOf(n)}, ${columns.map(({ literals }) => literals[pick % literals.length])})`;

const server = await startDatabaseServer({ after }, ["timezone=Asia/Kolkata"]);
const shop = await createDatabase(
  server,
  "shop",
  `CREATE TYPE mood AS ENUM ('ok', 'so so'); CREATE TYPE pair AS (a int, b text); CREATE DOMAIN code AS varchar(2);
  CREATE TABLE ${odd} (t text, gone int, v date, ${columns.map(({ name, type }) => `${name} ${type}`)},
    size int GENERATED ALWAYS AS (length(${columns[0].name})) STORED, PRIMARY KEY (v, t));
  ALTER TABLE ${odd} DROP gone;
  CREATE TABLE items (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, t text, v date, n int,
    parent int REFERENCES items ON DELETE CASCADE, FOREIGN KEY (t, v) REFERENCES ${odd} (t, v) ON DELETE CASCADE);
  CREATE TABLE notes (id int NOT NULL UNIQUE, a int REFERENCES items ON DELETE SET NULL,
    b int REFERENCES items ON DELETE SET NULL, n int) PARTITION BY RANGE (id);
  CREATE TABLE low PARTITION OF notes FOR VALUES FROM (0) TO (4); CREATE TABLE high PARTITION OF notes DEFAULT;
  ${[0, 1, 2, 3, 4, 5].map((n) => insertOdd(n, n)).join(";")};
  INSERT INTO items (t, v, n) SELECT t, v, n FROM ${odd}, generate_series(1, 2) n;
  UPDATE items SET parent = id / 2 WHERE id > 3; UPDATE items SET parent = 4 WHERE id = 2;
  INSERT INTO notes SELECT id, id, 13 - id, 0 FROM items`,
);
await sql(
  shop.adminUrl,
  "ALTER ROLE shop_write SET extra_float_digits = -3; ALTER ROLE shop_write SET bytea_output = escape",
);
const stage = openStage(shop, { defaults: { datestyle: "SQL, DMY", intervalstyle: "sql_standard" } });
const dump = () => dumpRows(shop, odd, "items", "notes");

const assignments = fc
  .tuple(fc.subarray(columns, { minLength: 1 }), fc.nat(59))
  .map(([chosen, pick]) => chosen.map(({ name, literals }) => `${name} = ${literals[pick % literals.length]}`).join());
const statement = fc
  .tuple(fc.nat(7), fc.nat(59), assignments)
  .chain(([n, pick, set]) =>
    fc.constantFrom(
      `UPDATE ${odd} AS o SET ${set} WHERE (o.t, o.v) >= (${keyOf(n)})`,
      `DELETE FROM ${odd} WHERE (t, v) = (${keyOf(n)})`,
      `DELETE FROM public.${odd} WHERE (t, v) <= (${keyOf(n)}) RETURNING *`,
      `${insertOdd(n, pick)} ON CONFLICT DO NOTHING`,
      `${insertOdd(n, pick)} ON CONFLICT (v, t) DO UPDATE SET ${set}`,
      `INSERT INTO items (t, v, n) SELECT t, v, ${pick} FROM ${odd} LIMIT ${n}`,
      `UPDATE items SET n = items.n + 1, parent = NULL FROM notes WHERE notes.id = items.id AND items.id > ${n}`,
      `WITH chosen AS (SELECT ${n} AS id) DELETE FROM items USING chosen WHERE items.id = chosen.id`,
      `UPDATE notes SET n = n + 1, a = (SELECT max(id) FROM items) WHERE id <= ${n}`,
      `DELETE FROM low WHERE id >= ${n % 4}`,
    ),
  );

test("Guarantee (databases): A write and its undo leave the tables as they were", async () => {
  const original = await dump();
  let undone = 0;
  const property = fc.property(fc.array(statement, { minLength: 1, maxLength: 5 }), async (script) => {
    const { kind, cause, saved } = await stage.write(script.join(";\n"));
    if (kind === "rolled-back" && cause.sqlState === foreignKeyViolation) {
      // PostgreSQL itself rejects a cascade that sets two keys to NULL in a row that the transaction has changed.
      await assert.rejects(sql(shop.adminUrl, `BEGIN; ${script.join(";")}; ROLLBACK`), { code: foreignKeyViolation });
      return assert.equal(await dump(), original);
    }
    assert.equal(kind, "committed", JSON.stringify(cause));
    assert.equal((await dump()) === original, saved.length === 0);
    if (saved.length === 0) return;
    assert.deepEqual(await stage.undo(saved), { kind: "committed", returned: [] });
    assert.equal(await dump(), original);
    undone += 1;
  });
  // A failure leaves the tables changed, so there is nothing to shrink on.
  await fc.assert(property, { numRuns: runs(80), endOnFailure: true, plugins: [fc.unbiased()] });
  assert.ok(undone > runs(80) / 2, `only ${undone} scripts changed a row`);
});
