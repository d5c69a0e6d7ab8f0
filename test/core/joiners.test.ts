// Tests that zero-width joiners are kept where a script or emoji needs them, and made visible elsewhere.
import assert from "node:assert/strict";
import { test } from "node:test";
import { visible, visibleLines } from "../../src/core/text/visible.ts";
import { escapeInvisible as inSlack } from "../../src/integrations/slack/render/visible.ts";

const needed = [
  "👩\u200D🚀 👨🏽\u200D🔧 👩\u200D❤️\u200D👨 🏳️\u200D🌈 ❤️\u200D🔥",
  "🏴\u{E0067}\u{E0062}\u{E0073}\u{E0063}\u{E0074}\u{E007F}",
  "حافظه\u200Cی سرویس پر می\u200Cشود",
  "نَمی\u200Cدانم",
  "ශ්\u200Dරී ලංකා",
  "क्\u200Dष और क्\u200Cष",
  "র\u200D্যাব",
];
for (const text of needed)
  test(`as typed: ${text}`, () =>
    assert.deepEqual([visible(text), visibleLines(text), inSlack(text)], [text, text, text]));

const deceiving: readonly (readonly [string, string])[] = [
  ["pay\u200Dments", "pay\\u200Dments"],
  ["pay\u200Cments", "pay\\u200Cments"],
  ["shop \u200D", "shop \\u200D"],
  ["👩\u200Dadmin", "👩\\u200Dadmin"],
  // After a letter that joins to nothing it shows nothing.
  ["کار\u200Cها", "کار\\u200Cها"],
  ["می\u200C", "می\\u200C"],
  ["می\u200C\u200Cشود", "می\\u200C\\u200Cشود"],
  ["a\u{E0067}\u{E0062}", "a\\u{E0067}\\u{E0062}"],
  ["🏴\u{E0061}\u{E007F}", "🏴\\u{E0061}\\u{E007F}"],
  ["\u202Eback", "\\u202Eback"],
];
for (const [text, shown] of deceiving)
  test(`visible: ${shown}`, () => assert.deepEqual([visible(text), inSlack(text)], [shown, shown]));
