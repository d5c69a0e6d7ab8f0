// Tests that the stages of a command know no feature, and that they need nothing of Slack's.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs } from "../../src/commands/index.ts";
import { byPath, isIn, sources } from "./graph.ts";

const stages = sources.filter(({ file }) => isIn(file, ["src/dispatch/handle.ts", "src/dispatch/stages"]));

test("no stage compares a verb's name, or imports the records of SQL, Git or Helm", () => {
  assert.ok(stages.length > 5);

  const verbNames = [...verbs.keys()];
  const namesVerb = (text: string): boolean => verbNames.some((name) => text.includes(`name === "${name}"`));
  const isOfFeature = (path: string): boolean => /\b(sql|git|gitops|helm|rollback|verb-names)\b/.test(path);
  const wrong = stages.filter(
    ({ text, imports }) => namesVerb(text) || imports.some(({ target }) => isOfFeature(target)),
  );

  assert.deepEqual(
    wrong.map(({ file }) => file),
    [],
  );
});

test("what takes a command, shows a request and casts a vote imports nothing of Slack's, not even a type", () => {
  const reached = new Set([
    "src/app/dispatch.ts",
    "src/app/features.ts",
    "src/commands/index.ts",
    "src/language/index.ts",
    "src/dispatch/messages.ts",
  ]);
  for (const file of reached) {
    for (const { target } of byPath.get(file)?.imports ?? []) reached.add(target);
  }
  assert.ok(reached.has("src/dispatch/handle.ts") && reached.has("src/dispatch/vote/vote.ts"));

  const ofSlack = [...reached].filter((path) => isIn(path, ["src/integrations/slack", "@slack"]));
  assert.deepEqual(ofSlack, []);
});
