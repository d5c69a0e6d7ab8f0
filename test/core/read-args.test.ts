// Tests which typed value the refusal of a parameter names.
import assert from "node:assert/strict";
import { test } from "node:test";
import { detailOf, isRefusal, type Refusal, refuse, withWrongValue } from "../../src/core/refusal.ts";
import { type Param, parsedFlag } from "../../src/core/verbs/params.ts";
import { readArg } from "../../src/core/verbs/read-args.ts";

const invalid = refuse("bad-argument", "That is not a list of keys.", "Write it like a,b.");

function wrongValueOf(refusal: Refusal, traits: Partial<Param<unknown>> = {}): string | undefined {
  const read = readArg({ ...parsedFlag({ usage: "KEYS", summary: "keys" }, () => refusal), ...traits }, "a,?");
  assert.ok(isRefusal(read));
  return detailOf(read, "wrong-value")?.value;
}

test("a refused flag is wrong as a whole, unless its refusal names a part", () => {
  assert.equal(wrongValueOf(invalid), "a,?");
  assert.equal(wrongValueOf(withWrongValue("?", invalid)), "?");
});

test("pairs, free text and credentials are not copied into a refusal", () => {
  assert.equal(wrongValueOf(invalid, { isKeyValues: true }), undefined);
  assert.equal(wrongValueOf(invalid, { place: "verbatim" }), undefined);
  assert.equal(wrongValueOf({ ...invalid, code: "contains-credential" }), undefined);
});
