// Tests the limits of the reader for untrusted JSON, and that reading in slices matches the native parser.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { jsonLimits, type Reviver, readJson, tryJson } from "../../src/core/json/read-json.ts";
import { readLargeJson } from "../../src/core/json/read-large-json.ts";
import { runs } from "../support/property-runs.ts";

const small = { maxValues: 5, maxDepth: 3 };
const readers = [
  async (text: string) => readJson(text, small),
  (text: string) => readLargeJson(text, small, { sliceLength: 1 }),
];

test("Guarantee (input): External JSON with too many values or too much nesting is refused before it is parsed", async () => {
  for (const read of readers) {
    assert.deepEqual(await read("[1,2,3,4]"), { kind: "json", value: [1, 2, 3, 4] });
    assert.deepEqual(await read("[[[1]]]"), { kind: "json", value: [[[1]]] });
    // Neither is JSON: a parser would have said so.
    assert.deepEqual(await read("[1,2,3,4,5"), {
      kind: "over-limit",
      limit: "values",
      problem: "has more than 5 JSON values",
    });
    assert.deepEqual(await read('[{"a":[{'), {
      kind: "over-limit",
      limit: "depth",
      problem: "is nested deeper than 3 levels",
    });
  }
});

test("brackets and commas in strings do not count, and escapes hide none outside of them", async () => {
  for (const read of readers) {
    assert.equal((await read(String.raw`["[[[[,,,,\",{{{{"]`)).kind, "json");
    assert.equal((await read(String.raw`["\\",[[[1]]]]`)).kind, "over-limit");
  }
});

test("an error names its position and quotes nothing", () => {
  const read = readJson('{\n"password": "hunter2" x}');
  assert.deepEqual(read, { kind: "invalid", problem: "is not JSON", position: "line 2 column 23" });
});

async function assertSameInSlices(text: string, sliceLength: number): Promise<void> {
  const read = await readLargeJson(text, jsonLimits.usual, { sliceLength });
  const [sliced, whole] = [read.kind === "json" ? read.value : undefined, tryJson(text)];
  assert.deepEqual(sliced, whole, text);
  assert.equal(JSON.stringify(sliced), JSON.stringify(whole), text);
}

test("reading in slices gives what the native parser gives, for JSON and for damaged JSON", async () => {
  const damage = fc.constantFrom("", ",", "[", "]", "{", "}", '"', ":", "1", " ", "\\", "[]", "\u00a0");
  const edit = fc.record({ at: fc.nat(), cut: fc.nat(1), damage });
  await fc.assert(
    fc.property(fc.jsonValue({ depthSize: "medium" }), edit, fc.nat(20), async (value, edit, length) => {
      const text = JSON.stringify([value, { a: value }], null, length % 2);
      const at = edit.at % (text.length + 1);
      await assertSameInSlices(text, length + 1);
      await assertSameInSlices(text.slice(0, at) + edit.damage + text.slice(at + edit.cut), length + 1);
    }),
    { numRuns: runs(500) },
  );
});

test("slices keep repeated keys, __proto__ and stray commas as the native parser has them", async () => {
  const texts = [
    ...['{"a":[1,2],"b":1,"a":[3,4],"0":[5,6]}', '{"b":0,"__proto__":{"x":[1,2]}}', '{"b":0,"__proto__":7}'],
    ...["[1,2,]", "[    ,1]", "[1,    ,2]", "[     ]", "[1,2][3,4]", "[1,2],[3]", "[[1,2][3]]", "[[1,2] 3]", "[1,2}"],
    ...["[1,2]]", '"text"  ', '"open', "     ", '{"a":1,}', "{[1,2]:1}", '{"a":1[1,2]}'],
  ];
  for (const text of texts) for (const sliceLength of [1, 2, 3, 7]) await assertSameInSlices(text, sliceLength);
});

test("Guarantee (input): Parsing a large JSON text does not block other work", async () => {
  const seen: unknown[] = [];
  const reviver: Reviver = (_key, value, context) => {
    if (value === 1) setImmediate(() => seen.push("other work"));
    if (value === 1 || value === 9) seen.push(context?.source);
    return value;
  };
  await readLargeJson('{"items":[1.0,2,3,4,5,6,7,8,9]}', jsonLimits.usual, { reviver, sliceLength: 4 });
  assert.deepEqual(seen, ["1.0", "other work", "9"]);
});
