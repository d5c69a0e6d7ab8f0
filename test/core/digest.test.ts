// Tests that canonical JSON matches the library's output, also on the fast path.
import assert from "node:assert/strict";
import { test } from "node:test";
import canonicalize from "canonicalize";
import * as fc from "fast-check";
import { canonicalJson, sameJson } from "../../src/core/json/digest.ts";
import type { Json } from "../../src/core/json/json.ts";

const names = fc.oneof(
  fc.string({ unit: "binary" }),
  fc.constantFrom("1", "10", "9", "__proto__", "a", "B", "\u{1f600}", "\uffff"),
);
const { json } = fc.letrec<{ json: Json }>((tie) => ({
  json: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom<Json>(null, true, false, 0, -0, 1e21, 1e-7),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    fc.string({ unit: "binary" }),
    fc.array(tie("json")),
    fc.dictionary(names, tie("json")),
  ),
}));

test("law: the text is RFC 8785's, and stays the same when it is read and written again", async () => {
  await fc.assert(
    fc.property(json, (value) => {
      const text = canonicalJson(value);
      assert.equal(text, canonicalize(value));
      const again: Json = JSON.parse(text);
      assert.equal(canonicalJson(again), text);
    }),
    { numRuns: 1_000 },
  );
});

test("what JSON cannot hold is refused with its place, whether or not the keys are in order", () => {
  const odd: readonly (readonly [unknown, RegExp])[] = [
    [{ a: [1, undefined] }, /not JSON at \$\.a\[1\]: undefined/],
    [{ b: { c: new Map() }, a: 1 }, /not JSON at \$\.b\.c: object/],
    [[Number.NaN], /not JSON at \$\[0\]: number/],
    // biome-ignore lint/suspicious/noSparseArray: a hole is what is tested
    [[1, , 2], /not JSON at \$\[1\]: undefined/],
    [{ a: "\ud800" }, /surrogate/],
    [{ "\ud800": 1 }, /surrogate/],
    [{ b: 1, a: "\udc00" }, /surrogate/],
  ];
  for (const [value, says] of odd) assert.throws(() => canonicalJson(value as Json), says);
});

test("law: two values are the same exactly if their canonical texts are", async () => {
  // Few names and values, so that many pairs differ in one place or only in their order.
  const { small } = fc.letrec((tie) => ({
    small: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(null, 0, -0, "0", false),
      fc.array(tie("small"), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom("0", "a", "length", "__proto__"), tie("small"), { maxKeys: 2 }),
    ),
  }));
  await fc.assert(
    fc.property(small, small, (a, b) => sameJson(a, b) === (canonicalJson(a) === canonicalJson(b))),
    { numRuns: 10_000 },
  );
  await fc.assert(fc.property(json, (value) => sameJson(value, JSON.parse(canonicalJson(value)))));
});

test("values that JSON cannot hold are not the same, and a missing value is not null", () => {
  assert.equal(sameJson({ at: new Date(0) }, { at: new Date(1) }), false);
  assert.equal(sameJson({ a: undefined }, { b: undefined }), false);
  assert.equal(sameJson(new Array(1), [5]), false);
  assert.equal(sameJson(undefined, null), false);
  assert.equal(sameJson(undefined, undefined), true);
});
