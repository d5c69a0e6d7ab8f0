// Tests how a form lays out present keys and values, and what it takes for a change.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { findChanges, formatLines, layOut, withUnixLines } from "../../../src/features/forms/present/entries.ts";
import { runs } from "../../support/property-runs.ts";

test("Guarantee (slack): A present value that is submitted as it was shown is never a change", async () => {
  const value = fc.string({
    unit: fc.constantFrom("a", "B=", " ", "\n", "\r\n", "\t", "'", "“", "\u200b", "😀", "x".repeat(190)),
  });
  const entries = fc.uniqueArray(fc.record({ key: fc.stringMatching(/^[A-C.-]{1,3}$/), value }), {
    selector: ({ key }) => key,
    maxLength: 40,
    size: "max",
  });
  await fc.assert(
    fc.property(entries, fc.boolean(), (all, isTrimmed) => {
      const layout = layOut(all);
      assert.equal(layout.lines.length + layout.long.length + layout.omitted.length, all.length);
      const own = layout.long.map(({ key, value }) => [`data:${key}`, withUnixLines(isTrimmed ? value.trim() : value)]);
      const fields = { data: formatLines(layout.lines), ...Object.fromEntries(own) };
      assert.ok(Object.values(fields).every((text) => text.length <= 3_000));
      assert.deepEqual(findChanges(layout, "data", fields), []);
    }),
    { numRuns: runs(200) },
  );
});

test("a line is exact, only KEY- removes, and a wrong line is not repeated", () => {
  const layout = layOut([
    { key: "A", value: "1" },
    { key: "B", value: "2" },
    { key: "C", value: "-e X=1 YZ=2" },
  ]);
  const changes = (data: string) => findChanges(layout, "data", { data });
  assert.deepEqual(changes(`N="a b" = c\r\n\r\n a-b-\nA=1\nE=\nC=-e X=2 YZ=2`), [
    { key: "N", value: '"a b" = c' },
    { key: "a-b", value: null },
    { key: "E", value: "" },
    { key: "C", value: "-e X=2 YZ=2" },
  ]);
  assert.equal(changes("A=1\nhunter2").message, "Line 2 is neither KEY=VALUE nor KEY-.");
  assert.match(changes("A=2 LOG_LEVEL=debug").message, /more than one key/);
  assert.match(changes("A=\u202e1").message, /invisible character/);
});

test("a long value keeps its line ends and its last line break", () => {
  for (const [before, typed, after] of [
    ["a: 1\nb: 2\n", "a: 1\n\nb:  3", "a: 1\n\nb:  3\n"],
    ["a=1\r\nb=2\r\n", "a=1\nb=3", "a=1\r\nb=3\r\n"],
    ["  a: 1\n  b: 2", "a: 1\r\n  b: 3", "  a: 1\n  b: 3"],
  ])
    assert.deepEqual(findChanges(layOut([{ key: "f", value: before }]), "data", { "data:f": typed }), [
      { key: "f", value: after },
    ]);
});
