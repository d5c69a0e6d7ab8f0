// Tests the tables and the CSV of a query's rows, as they leave for Slack.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { test } from "node:test";
import * as fc from "fast-check";
import { outputMessage } from "../../../src/core/messages/output.ts";
import { messageWithPrefix } from "../../../src/core/messages/with-prefix.ts";
import type { SavedOutput } from "../../../src/core/records/output.ts";
import type { SqlRow, SqlRows } from "../../../src/core/sql/output.ts";
import { redactSqlOutput } from "../../../src/features/databases/output/save.ts";
import { fit, messageBudget } from "../../../src/integrations/slack/render/fit.ts";
import { sanitizeMessage } from "../../../src/integrations/slack/sanitize.ts";
import { readCsv } from "../../support/csv.ts";
import { runs } from "../../support/property-runs.ts";

const ownSecret = "the-bots-own-secret-value";
const [textOid, timestamptzOid] = [25, 1184];

/** With `cutBy`, there is always a CSV. */
async function show(names: readonly string[], rows: readonly SqlRow[], more: Partial<SqlRows> = {}, page = 1) {
  const table = { columns: names.map((name) => ({ name, typeOid: textOid })), rows, cutBy: null, ...more };
  const output = await redactSqlOutput({ result: {}, tables: [table] }, [ownSecret]);
  const saved = JSON.parse(JSON.stringify({ ...output, request: "r-4k7m2qx", expiresAt: 0 })) as SavedOutput;
  const message = sanitizeMessage(messageWithPrefix(outputMessage({ saved, title: "Read" }, page), "/other "));
  const { blocks, attachments } = fit(message, messageBudget);
  const cells = blocks.flatMap((block) => (block.type === "table" ? block.rows : []));
  const shown = cells.map((row) => row.map((cell) => (cell.type === "raw_text" ? cell.text : assert.fail("markup"))));
  return {
    shown,
    text: JSON.stringify(blocks),
    csv: attachments[0]?.text ?? "",
    attachments,
    stdout: output.output.stdout,
  };
}

const cut = { cutBy: "rows" } as const;
const column = (values: readonly (string | null)[]) => values.map((value) => [value]);

test("a short result is a table without a file, and a single row a list of fields", async () => {
  const short = await show(
    ["id", "id"],
    [
      ["1", "a"],
      ["2", "b"],
    ],
  );
  assert.deepEqual(
    [short.shown, short.attachments],
    [
      [
        ["id", "id"],
        ["1", "a"],
        ["2", "b"],
      ],
      [],
    ],
  );
  assert.equal(short.stdout.text, "id | id\n1 | a\n2 | b");
  assert.deepEqual((await show(["id", "note"], [["1", null]])).shown, [
    ["column", "value"],
    ["id", "1"],
    ["note", "NULL"],
  ]);
  assert.match((await show(["id"], [])).text, /No rows/);
  assert.match(
    (await show(["QUERY PLAN"], column(["Sort", "  ->  Seq Scan"]))).text,
    /preformatted.*Sort\\n {2}-> {2}Seq/,
  );
});

test("NULL, the empty text and the text NULL differ, in the table and in the CSV", async () => {
  const { shown, csv } = await show(["v"], column([null, "", "NULL", '"NULL"', " "]), cut);
  assert.deepEqual(shown.flat(), ["v", "NULL", '""', '"NULL"', '""NULL""', '" "']);
  assert.equal(csv, '\ufeff"v"\r\n\r\n""\r\n"NULL"\r\n"""NULL"""\r\n" "\r\n');
});

test("Guarantee (databases): No cell or heading of a result's CSV becomes a formula, and a negative number stays a number", async () => {
  const formulas = ["=1+1", "+1", "-1+1", "@SUM(A1)", "\t1", "\r1", "  =1", "\u3000＝1", "＋1", "－1", "＠a", "'=1"];
  const { csv, text } = await show(
    ["=cmd"],
    column([...formulas, "a;=1", "a\n-b", "-5", "-1.5e-07", "-$1,000.50"]),
    cut,
  );
  const guarded = ["=cmd", ...formulas].map((value) => `"'${value}"`);
  const rest = [`"a;'=1"`, `"a\n'-b"`, "-5", "-1.5e-07", '"-$1,000.50"'];
  assert.equal(csv, `\ufeff${[...guarded, ...rest].join("\r\n")}\r\n`);
  assert.match(text, /an apostrophe stands before/);
});

test("the CSV reads back to the rows, and has the digest that is audited", async () => {
  const unit = fc.constantFrom(...`a1-0.e"',;\r\n\t =+@＝$\\é😀`, "NULL", "/ops ");
  const cell = fc.option(fc.string({ unit, maxLength: 6 }));
  const result = fc.integer({ min: 1, max: 4 }).chain((length) => {
    const size = { minLength: length, maxLength: length };
    return fc.tuple(
      fc.array(fc.string({ unit, maxLength: 4 }), size),
      fc.array(fc.array(cell, size), { minLength: 1 }),
    );
  });
  const property = fc.property(result, async ([names, rows]) => {
    const { csv, stdout } = await show(names, rows, cut);
    assert.deepEqual(readCsv(csv), [names, ...rows]);
    assert.deepEqual([stdout.sha256, stdout.bytes], [hash("sha256", csv), Buffer.byteLength(csv)]);
  });
  await fc.assert(property, { numRuns: runs(1000) });
});

test("markup stays text, and control and direction characters are visible", async () => {
  const values = ["<!channel> ``` <@U1> /ops halt", "a\u202Eb\x1b[31m\u200B", "one\r\ntwo"];
  const { shown, csv } = await show(["a\u202E"], column(values), cut);
  const escaped = "a\\u202Eb\\u001B[31m\\u200B";
  assert.deepEqual(shown.flat(), ["a\\u202E", values[0], escaped, "one\\r\\ntwo"]);
  assert.deepEqual(readCsv(csv).flat(), ["a\\u202E", values[0], escaped, values[2]]);
});

test("Guarantee (databases): Secrets in a result are hidden cell by cell, and the CSV keeps its rows and columns", async () => {
  const notes = [
    "-----BEGIN PRIVATE KEY-----\nMIIE",
    'password="hunter2',
    `is ${ownSecret}`,
    "xoxb-\x1b[1m1234567890",
    "token=",
  ];
  const { shown, csv, text } = await show(
    ["note", "api_key", "id"],
    notes.map((note) => [note, "hunter2", "kept"]),
    cut,
  );
  assert.doesNotMatch(text + csv, /MIIE|hunter2|own-secret-value|1234567890/);
  for (const [, ...rows] of [shown, readCsv(csv)])
    assert.deepEqual(
      rows.map(([note, ...rest]) => [note?.includes("[redacted"), ...rest]),
      notes.map((note) => [note !== "token=", "[redacted: assigned secret]", "kept"]),
    );
  assert.match(text, /Secrets are hidden in 9 values/);
});

test("a long, wide result keeps its start, fits a message, and says what the table lacks", async () => {
  const names = Array.from({ length: 12 }, (_, at) => `c${at}`);
  const rows = Array.from({ length: 700 }, (_, at) => [String(at), ...names.slice(1).map(() => "語".repeat(50))]);
  const { shown, text, csv, attachments } = await show(names, rows, { ...cut, narrow: "Narrow it." });
  assert.deepEqual([attachments.map(({ name }) => name), readCsv(csv)], [["r-4k7m2qx.csv"], [names, ...rows]]);
  assert.deepEqual(shown[1]?.slice(0, 2), ["0", `${"語".repeat(39)}…`]);
  assert.match(
    text,
    /cut after 700 rows, at the limit on rows. Narrow it.*rows up to the cut are in the file.*first 8 of 12 columns.*--page 2/,
  );
  const second = await show(names, rows, {}, 2);
  assert.deepEqual([second.shown[1]?.[0], second.attachments], [String(shown.length - 1), []]);
});

test("escapes can't make a result many times as large, and the time zone is named", async () => {
  const { text, csv } = await show(["v"], column(["first", "\x01".repeat(2_000_000)]));
  assert.deepEqual(readCsv(csv), [["v"], ["first"]]);
  assert.match(text, /cut after 1 row, at the limit on bytes/);
  const times = { columns: [{ name: "at", typeOid: timestamptzOid }], timeZone: "UTC" };
  assert.match((await show([], [["2026-01-01 00:00:00+00"]], times)).text, /Times with a zone are in UTC/);
});
