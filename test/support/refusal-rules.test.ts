// Tests that the refusal wording rules catch messages that a person cannot act on.
import assert from "node:assert/strict";
import { test } from "node:test";

import { refusalProblems } from "./refusal-rules.ts";

/** Not made by `refuse`, which tells whoever reads along. */
const faults = (message: string, hint: string) => refusalProblems({ kind: "refusal", code: "busy", message, hint });

test("a refusal that names what to type passes", () => {
  assert.deepEqual(faults("Nothing is named “x”.", "Type `/ops restart shop/checkout because REASON`"), []);
  assert.deepEqual(faults("scale needs N.", "Example: `/ops scale checkout N`"), []);
  assert.deepEqual(faults("Nothing is named “x”.", "Type `/ops scale checkout`"), [], "its form asks for the rest");
  assert.deepEqual(faults(`Roles are ${Array.from({ length: 40 }, (_, at) => `r${at}`).join(", ")}.`, ""), []);
});

const wrong: readonly (readonly [string, string, RegExp])[] = [
  ["“x” is no verb.", "", /what is wrong/],
  ["Nothing waits.", "Type: approvals", /backticks/],
  ["Nothing waits.", "Type approvals to see more.", /backticks/],
  ["It is over.", "Ask anew.", /anew/],
  ["Nothing is named “x”.", "Type `/ops restrt checkout`", /is refused \(Unknown command/],
  ["Nothing is named “x”.", "Type `/ops restart a/b/c/d`", /too many parts/],
  ["Nothing is named “x”.", "Type `/ops scale checkout many`", /whole number/],
  [`It is${" so very".repeat(13)} long.`, "", /more than 25 words/],
];

for (const [message, hint, why] of wrong)
  test(`found: ${message.slice(0, 40)} ${hint}`, () => assert.match(faults(message, hint).join("\n"), why));
