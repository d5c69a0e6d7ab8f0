// Tests that a name in a phrase never takes the place of another argument in the command that is offered.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findNearest } from "../../src/language/guessing/candidates/nearest.ts";
import { cachedSampleIndex, understand } from "../../src/language/guessing/phrases/understand.ts";
import { refusalReason } from "../support/refusal-rules.ts";
import { known } from "./known.ts";

test("no read that is offered for a name is refused for its words", () => {
  const reads = cachedSampleIndex(known.verbs).intents.filter(({ parsed }) => parsed.action.kind === "read");
  const phrases = reads.flatMap(({ stems }) =>
    ["billing", "money", "eu-1"].map((name) => `${[...stems].slice(0, 3).join(" ").toLowerCase()} ${name}`),
  );
  const offered = phrases.flatMap((phrase) => [
    ...understand(phrase, known).commands,
    ...findNearest(phrase, known).map(({ command }) => command),
  ]);

  assert.ok(offered.length > phrases.length);
  assert.deepEqual([...new Set(offered.filter((command) => refusalReason(command) !== null))], []);
});

test("the routine checks of a place name their set, which comes first", () => {
  assert.ok(understand("run the morning checks on money", known).commands.includes("checks daily money"));
});
