// Tests how the parameter values of a runbook run are parsed and substituted.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { fillPlaceholders } from "../../../src/core/runbooks/fill.ts";
import type { Parameter } from "../../../src/core/runbooks/runbook.ts";
import { readValues } from "../../../src/features/runbooks/model/values.ts";

const parameters: readonly Parameter[] = [
  { name: "app", type: "string", enum: ["cart", "orders"] },
  { name: "count", type: "integer", minimum: 0, maximum: 9, default: 2 },
  { name: "file", type: "string", default: "a/b.dump" },
  { name: "force", type: "boolean", default: false },
  { name: "note", type: "string", pattern: "^n", maxLength: 9, default: "no more" },
  { name: "share", type: "number", default: 1 },
];
const read = (given: Record<string, string>) => readValues({ name: "restore", parameters }, given);
function refusal(given: Record<string, string>): string {
  const values = read(given);
  return isRefusal(values) ? `${values.code}: ${values.message} ${values.hint}` : "taken";
}

test("defaults are filled in, and each value has one spelling", () => {
  const values = { app: "cart", count: "0", file: "a/b.dump", force: "true", note: "no more", share: "0.5" };
  assert.deepEqual(read({ app: "cart", count: "-00", force: "True", share: ".50" }), values);
});

test("a refusal gives the whole command, with what was right", () => {
  assert.equal(
    refusal({ app: "ordres", note: "not now" }),
    'bad-argument: app can\'t be “ordres”. It must be one of cart, orders. For example: `/ops run restore app=orders note="not now"`',
  );
  assert.match(refusal({ cuont: "3" }), /^bad-argument: .*Did you mean count\? .*restore app=cart count=3`/);
});

test("a value is called missing only when all others are right", () => {
  assert.match(refusal({ count: "3" }), /^missing-argument: Runbook restore needs a value for app/);
  assert.match(refusal({ count: "10" }), /^bad-argument: .*at most 9/);
});

const wrong = {
  count: ["", "1.5", "-1", "0x1", " 1"],
  share: ["1,5", "1e999", "NaN"],
  force: ["1", ""],
  file: ["", "-f", "a b", "a;b", "$HOME", "a'", "a\n", "a".repeat(1_001)],
  note: ["other", "n{{run}}", 'n"', "n”", "n\n", "n\u202e", "not so short"],
};
for (const [key, values] of Object.entries(wrong))
  test(`what ${key} does not take is refused`, () => {
    for (const value of values) assert.match(refusal({ app: "cart", [key]: value }), /^bad-argument/, value);
  });

test("texts are filled at any depth and once; keys and other placeholders stay", () => {
  const others = "{{c}} {{.X}} {{constructor}}";
  assert.deepEqual(fillPlaceholders({ "{{a}}": [{ x: "{{a}}-{{b}}" }, others, 1, null] }, { a: "{{b}}", b: "$&" }), {
    "{{a}}": [{ x: "{{b}}-$&" }, others, 1, null],
  });
});
