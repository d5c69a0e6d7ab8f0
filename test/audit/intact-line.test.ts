// Holds the reading of audit lines without parsing to the plain way, which parses each line and writes it again.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { sampleEvent } from "../../bench/sample-event.ts";
import { chainStart } from "../../src/audit/chain.ts";
import { type Entry, firstPosition, parseEntry, readEntry } from "../../src/audit/entry.ts";
import { readIntactLine } from "../../src/audit/intact-line.ts";
import { isSurelyCanonical } from "../../src/core/json/canonical-text.ts";
import { canonicalJson, digestOfText } from "../../src/core/json/digest.ts";
import { runs } from "../support/property-runs.ts";
import { linesOf } from "./logs.ts";

const keys = ["", "a", "a ", "a!", "ab", "b", "9", "10", "é", "😀", "\uffff", "__proto__", "toJSON", "code", "hash"];
const texts = [...keys, '\\ " \n', '},"at":1', ',"hash":"', ',"outcome":', "\u2028\u007f"];
const { map } = fc.letrec((tie) => ({
  value: fc.oneof({ maxDepth: 3 }, fc.constantFrom(null, true, false, 0, -1, 100, ...texts), tie("list"), tie("map")),
  list: fc.array(tie("value"), { maxLength: 3 }),
  map: fc.array(fc.tuple(fc.constantFrom(...keys), tie("value")), { maxLength: 4 }).map(Object.fromEntries),
}));

/** Each is JSON that reads like a canonical text, or nearly JSON. */
const otherSpellings = [
  ...["1e2", "1.0", "-0", "01", "-", "9007199254740993", "1000000000000000000000", "nul", "True"],
  ...['"\\/"', '"\\u0041"', '"\\u000a"', '"\\x"', '"\t"', '"\ud800"', '"\\ud800"', '"a', '"a\\"'],
  ...[" 1", "1 ", "[1,]", "[,1]", "[1 ,2]", "[1}", "[", "{", '{"a":1,}', '{"a"1}', '{"a" :1}', "{a:1}", '{"a":1]'],
  ...['{"b":1,"a":1}', '{"a":1,"a":1}', '{"a!":1,"a":1}', '{"9":1,"10":1}', '{"\uffff":1,"😀":1}', '{"A":1,"\\n":1}'],
];

const lineWith = (details: object): string => linesOf([{ ...sampleEvent(0), details }])[0];

/** As a forger would: the hash is that of the text as it stands. */
function rehashed(line: string): string {
  const hashField = /,"hash":"sha256:\w{64}"/;
  return line.replace(hashField, () => `,"hash":"${digestOfText(line.replace(hashField, ""))}"`);
}

const comparable = (entry: Entry) => (entry.kind === "whole" ? { ...entry, record: entry.record() } : entry);

function assertSameEntry(line: string, position = firstPosition): void {
  assert.deepEqual(comparable(readEntry(line, position)), comparable(parseEntry(line, position)), line);
}

test("ordinary lines are read without parsing", async () => {
  await fc.assert(
    fc.property(map, (details) => {
      const line = lineWith(details);
      assert.equal(readIntactLine(line)?.hash, JSON.parse(line).hash);
      assertSameEntry(line);
      assertSameEntry(line, { seq: 1, previous: chainStart });
      assertSameEntry(line, { seq: 0, previous: digestOfText("another") });
    }),
    { numRuns: runs(1_000) },
  );
});

test("Guarantee (audit): An entry in another spelling is refused, even if its hash is that of its text", () => {
  for (const spelling of otherSpellings) {
    const line = rehashed(lineWith({ a: "HERE" }).replace('"HERE"', () => spelling));
    assert.equal(isSurelyCanonical(spelling), false, spelling);
    assert.equal(readEntry(line, firstPosition).kind, "bad", spelling);
  }
});

test("an edited line gets the verdict of the plain way, with its old hash and with a new one", async () => {
  const insertion = fc.constantFrom("", ...'{}[]",:\\ 0-.a\u0000', ...otherSpellings, ',"code":"x"', ',"seq":0');
  const edit = fc.record({ at: fc.nat(), length: fc.nat(3), insertion });
  const edited = (text: string, { at, length, insertion }): string =>
    text.slice(0, at % text.length) + insertion + text.slice((at % text.length) + length);

  await fc.assert(
    fc.property(map, edit, (details, one) => {
      const inDetails = lineWith({}).replace('"details":{}', () => `"details":${edited(canonicalJson(details), one)}`);
      for (const line of [edited(lineWith(details), one), inDetails]) {
        assertSameEntry(line);
        assertSameEntry(rehashed(line));
      }
    }),
    { numRuns: runs(5_000) },
  );
});

test("fractions, control characters, and very long or deep details take the plain way", () => {
  const deep = JSON.parse(`${"[".repeat(40)}${"]".repeat(40)}`);
  for (const a of [0.5, 2 ** 53, "\u0007", { "\n": 1 }, "long".repeat(10_000), deep]) {
    const line = lineWith({ a });
    assert.equal(readIntactLine(line), null);
    assert.equal(readEntry(line, firstPosition).kind, "whole");
  }
});

test("a text of up to 32,000 characters is recognised, and no longer one", () => {
  const textOf = (length: number): string => JSON.stringify("a".repeat(length - 2));
  assert.equal(isSurelyCanonical(textOf(32_000)), true);
  assert.equal(isSurelyCanonical(textOf(32_001)), false);
});
