// Tests parsing of validation results from a Job's log, on output of the real tools.

import assert from "node:assert/strict";
import { test } from "node:test";
import { withoutRows } from "../../../src/core/messages/without-rows.ts";
import { readLog } from "../../../src/features/quality/model/readers/read-log.ts";
import type { Format } from "../../../src/features/quality/model/readers/report.ts";
import { podRedactor } from "../../../src/kubernetes/pod-output.ts";
import { resultOf, rows } from "./results.ts";

const now = Date.now();
const formatOf = (name: string): Format =>
  name.startsWith("gx") ? "great-expectations" : name.startsWith("dbt-sources") ? "dbt-sources" : "dbt";
const run = { startedAt: now, redact: podRedactor({}) };
const gx = (log: string) => readLog(log, "great-expectations", run);
const oneLine = (text: string): string => text.replace(/\n */g, "");

const email = "email: expect_column_values_to_match_regex (1 row)";
const amount = "amount: expect_column_values_to_be_between (2 rows)";
const skipped = ["not_null_orders_email", "not_null_orders_id", "unique_orders_id"].map((one) => `${one} (skipped)`);

const real: readonly (readonly [string, string, ...string[]])[] = [
  ["gx-passed", "4 0 0"],
  ["gx-failed", "2 0 2", email, amount],
  ["gx-warning", "1 1 0", "amount: expect_column_values_to_not_be_null (warning, 1 row)"],
  ["gx-error", "0 0 1", "gone: expect_column_values_to_not_be_null (could not be checked)"],
  ["gx-empty", "A suite has no expectations."],
  ["gx-checkpoint-passed", "6 0 0"],
  ["gx-checkpoint-failed", "3 0 3", email, amount, "amount: expect_column_values_to_not_be_null (1 row)"],
  ["dbt-passed", "3 0 0"],
  ["dbt-failed", "1 1 1", "unique_orders_id (1 row)", "not_null_orders_email (warning, 1 row)"],
  ["dbt-error", "0 0 4", "model orders (could not run)", ...skipped],
  ["dbt-models-only", "dbt ran no test."],
  ["dbt-empty", "dbt ran no test."],
  ["dbt-sources-passed", "1 0 0"],
  ["dbt-sources-failed", "1 0 1", "source raw.old (loaded 3d ago)"],
];

for (const [name, ...expected] of real)
  test(`${name} is read the same however it is printed`, async () => {
    const text = resultOf(name);
    const coloured = text.replace(/"\w+":/g, "\u001b[34;1m$&\u001b[0m");
    const among = `{"level":"info","msg":"start"}\nUsing {a} and {"b\nINFO result: ${text}\u001b[32mDone {\u001b[0m\n`;
    for (const log of [text, oneLine(text), coloured, `\uFEFF${text.replaceAll("\n", "\r\n")}`, among]) {
      const { tally, trouble } = await readLog(log, formatOf(name), run);
      const read = tally === null ? [] : [`${tally.passed} ${tally.warned} ${tally.failed}`, ...tally.findings];
      assert.deepEqual([...read, ...(trouble === null ? [] : [trouble])], expected);
    }
  });

test("Python's NaN and Infinity are read, and the same words in a name stay", async () => {
  const text = resultOf("gx-failed");
  assert.match(text, /^ +Infinity,$/m);
  const changed = text.replace("25.0", "NaN").replace("50.0", "-Infinity").replaceAll('"email"', '"NaN"');
  assert.match((await gx(changed)).tally?.findings[0] ?? "", /^NaN: /);
});

test("Guarantee (data quality): A truncated validation result never passes, even if the same log holds a complete one", async () => {
  const passed = resultOf("gx-passed");
  for (const name of ["gx-failed", "gx-checkpoint-failed", "dbt-failed"]) {
    const text = resultOf(name).trim();
    const lastEntry = text.lastIndexOf(name.startsWith("gx") ? '"success"' : '"status"');
    for (let at = 20; at < text.length; at += 97) {
      assert.equal((await gx(`${passed}${text.slice(0, at)}`)).tally, null, `${name} up to ${at}`);
      if (at < lastEntry) assert.equal((await gx(`${text.slice(at)}\n${passed}`)).tally, null, `${name} from ${at}`);
    }
  }
});

test("what is no result of this run names its cause", async () => {
  const passed = resultOf("gx-passed");
  const cases: readonly (readonly [string, RegExp])[] = [
    ["", /^The log has no result of Great Expectations\.$/],
    [resultOf("dbt-passed"), /^The log has no result of Great Expectations\.$/],
    [JSON.stringify({ msg: passed }), /print it as plain JSON/],
    [passed.replaceAll('"', "'"), /print it as plain JSON/],
    [passed.replace('"results": [\n', "$&UserWarning: slow\n"), /other lines stand inside it/],
    [resultOf("gx-passed", now - 3_600_000), /older than its Job/],
    [passed.replace('"evaluated_expectations": 4', '"evaluated_expectations": 5'), /only some of its expectations/],
    [passed.replace('"success": true', '"success": false'), /is no success/],
    [resultOf("gx-checkpoint-passed").replace('_validations": 2', '_validations": 3'), /only some of its validations/],
    [passed + resultOf("gx-empty"), /no expectations/],
  ];
  for (const [log, says] of cases) assert.match((await gx(log)).trouble ?? "passed", says);
});

test("all results of a log count, and a status that dbt may add later fails", async () => {
  assert.equal((await readLog(resultOf("dbt-sources-failed") + resultOf("dbt-passed"), "dbt", run)).tally?.failed, 1);
  const { tally } = await readLog(resultOf("dbt-passed").replace('"pass"', '"ROW-new"'), "dbt", run);
  assert.match(tally?.findings.join() ?? "", /^\w+ \(unknown status\)$/);
});

test("a log of nothing but brackets or one long string is read to its end", async () => {
  for (const piece of ['{"a":', '{"', "{ ", '{"a":"\\'])
    assert.match((await gx(piece.repeat(50_000))).trouble ?? "", /has no result/);
});

test("Guarantee (input): A validation never passes if its log holds a JSON object that exceeds a limit, and the bot names the limit", async () => {
  const deep = `{"rows":${"[".repeat(300)}${"]".repeat(300)}}\n`;
  assert.deepEqual(await gx(deep + resultOf("gx-passed")), {
    tally: null,
    trouble: "An object in the log is nested deeper than 200 levels.",
  });
});

test("Guarantee (data quality): The bot shows no table rows in a validation's result or log", async () => {
  for (const name of ["gx-failed", "gx-checkpoint-failed", "dbt-error"]) {
    assert.match(resultOf(name), rows);
    assert.doesNotMatch(JSON.stringify(await readLog(resultOf(name), formatOf(name), run)), rows);
  }
  for (const text of [resultOf("gx-failed"), resultOf("gx-checkpoint-failed")]) {
    const lines = text.split("\n");
    for (let from = 0; from < lines.length; from++)
      assert.doesNotMatch(withoutRows(lines.slice(from).join("\n")), rows);
    const coloured = text.replace(/"[^"]*"/g, "\u001b[32m$&\u001b[0m").replaceAll("\n", "\r\n");
    for (const printed of [oneLine(text), coloured, JSON.stringify({ msg: text }), text.replaceAll('"', "'")])
      assert.match(
        withoutRows(`before\n${printed.trim()}\nafter`),
        /^before\n\(A validation result is left out.*\nafter$/,
      );
  }
  const other = 'my expectation\n{\n  "a": 1\n}\n';
  assert.equal(withoutRows(other), other);
});
