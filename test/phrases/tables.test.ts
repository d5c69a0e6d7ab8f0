// Types three tables of phrases into the whole demo. A model wrote and labelled them, without sight of the verbs' samples.
import assert from "node:assert/strict";
import { test } from "node:test";
import { demoWithoutLimits } from "./demo.ts";
import { judge, outcomeOf, readTable } from "./table.ts";

const testEnv = await demoWithoutLimits();

const tables = { "first-use.tsv": 0.98, "unseen.tsv": 0.96, "traps.tsv": 0.9 };

for (const [file, minShare] of Object.entries(tables)) {
  test(`${file}: at least ${minShare * 100} % get the right command first, and none gets a wrong change`, async (t) => {
    const rows = readTable(new URL(file, import.meta.url));
    const judged = { right: [], missed: [], "wrong change": [] };
    for (const row of rows) {
      const outcome = await outcomeOf(testEnv, row.phrase);
      judged[judge(row, outcome)].push(`${row.phrase} → ${outcome.how}: ${outcome.commands.join("; ")}`);
    }
    t.diagnostic(`${judged.right.length} of ${rows.length} are right`);
    assert.deepEqual(judged["wrong change"], []);
    assert.ok(judged.right.length >= minShare * rows.length, judged.missed.join("\n"));
  });
}
