// Tests that terminal escape codes are removed, and quickly for any input.
import assert from "node:assert/strict";
import { test } from "node:test";
import { withoutColours } from "../../src/core/text/without-colours.ts";
import { threadCpuMs } from "../support/cpu-time.ts";

const texts: readonly (readonly [given: string, shown: string])[] = [
  ["\u001b[31mred\u001b[0m", "red"],
  ["\u001b]0;a title\u0007said", "said"],
  ["see \u001b]8;;https://example.com\u001b\\here\u001b]8;;\u001b\\ for more", "see here for more"],
  ["cut \u001b]0;off", "cut 0;off"],
];

for (const [given, shown] of texts)
  test(`${JSON.stringify(given)} is ${JSON.stringify(shown)}`, () => assert.equal(withoutColours(given), shown));

test("titles without an end take no longer than other text", () => {
  const texts = ["\u001b]", "\u001b\u001b]]"].map((part) => part.repeat(60_000));
  assert.ok(threadCpuMs(() => texts.map((text) => withoutColours(text))) < 1_000);
});
