// Types everyday phrases into the whole demo, and tests that an offer shows no value that its reader may not read.
// A model wrote and labelled the table, and the samples were then fitted to it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sharedWholeDemo } from "../support/whole-demo.ts";
import { judge, outcomeOf, readTable } from "./table.ts";

const hidden = {
  name: "hidden",
  when: { verbs: ["describe", "history"], namespaces: "portal" },
  deny: "It is private.",
};
const testEnv = await sharedWholeDemo((config) => ({
  ...config,
  limits: { ...config.limits, commandsPerMinute: 1_000 },
  policy: { ...config.policy, rules: [hidden, ...config.policy.rules] },
}));

test("Guarantee (phrases): a total or a revision is worked out only from what the person may read", async () => {
  for (const [phrase, why] of [
    ["double the memory of login", /You may not read the present values of login/],
    ["roll login back to v1.0.0", /can't read the revisions of login with your rights/],
  ]) {
    const { text } = await outcomeOf(testEnv, phrase);
    assert.match(text, why);
    assert.doesNotMatch(text, /→|\dMi|Revision \d/);
  }
});

const rows = readTable(new URL("everyday.tsv", import.meta.url));
const judged = { right: [], missed: [], "wrong change": [] };
const rowsPerTest = 100;

for (let from = 0; from < rows.length; from += rowsPerTest)
  test(`everyday.tsv from row ${from + 1}: no phrase gets a wrong change`, async () => {
    for (const row of rows.slice(from, from + rowsPerTest)) {
      const outcome = await outcomeOf(testEnv, row.phrase);
      judged[judge(row, outcome)].push(`${row.phrase} → ${outcome.how}: ${outcome.commands.join("; ")}`);
    }
    assert.deepEqual(judged["wrong change"].splice(0), []);
  });

test("everyday.tsv: at least 95 % get the right command first", (t) => {
  t.diagnostic(`${judged.right.length} of ${rows.length} are right. Missed:\n${judged.missed.join("\n")}`);
  assert.ok(judged.right.length >= 0.95 * rows.length);
});
