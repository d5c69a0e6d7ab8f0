// Tests how typed matchers are parsed and sent to Alertmanager.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { readMatchers } from "../../../src/integrations/alertmanager/matchers.ts";
import { matchersText } from "../../../src/integrations/alertmanager/silence-data.ts";

const textOf = (typed: string): string => {
  const read = readMatchers(typed);
  return isRefusal(read) ? `refused: ${read.message}` : matchersText(read);
};

const typed: readonly (readonly [string, string])[] = [
  ["HighErrorRate", 'alertname="HighErrorRate"'],
  ["service=checkout", 'service="checkout"'],
  ["{b=~\"x, y\", a!='z'}", 'a!="\'z\'", b=~"x, y"'],
  ['summary = "disk \\"full\\"\\n"  pod!~web-.*', 'pod!~"web-.*", summary="disk \\"full\\"\\n"'],
  ['path=~"\\\\d+"', 'path=~"\\\\d+"'],
  ['service=""', 'service=""'],
  ["service=", "refused: “service=” is not a matcher."],
  ["all alerts", "refused: “all alerts” is not a matcher."],
  ['service="checkout', 'refused: “service="checkout” is not a matcher.'],
  ["", "refused: “” is not a matcher."],
];

for (const [text, says] of typed)
  test(`${text} is ${says}`, () => {
    assert.equal(textOf(text), says);
    // What stands in the plan is read again before it is sent.
    if (!says.startsWith("refused")) assert.equal(textOf(says), says);
  });
