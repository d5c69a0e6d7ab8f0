// Types three tables of phrases into the whole demo. A model wrote and labelled them, without sight of the verbs' samples.
import assert from "node:assert/strict";
import { test } from "node:test";
import { someOf } from "../support/property-runs.ts";
import { demoWithoutLimits } from "./demo.ts";
import { judge, outcomeOf, readTable } from "./table.ts";

const testEnv = await demoWithoutLimits();

const tables = { "first-use.tsv": 0.98, "unseen.tsv": 0.96, "traps.tsv": 0.9 };

for (const [file, minShare] of Object.entries(tables)) {
  test(`${file}: at least ${minShare * 100} % get the right command first, and none gets a wrong change`, async (t) => {
    const rows = readTable(new URL(file, import.meta.url));
    // The traps were written to provoke a wrong change, so each run has them all.
    const typed = file === "traps.tsv" ? rows : someOf(rows);
    const judged = { right: [], missed: [], "wrong change": [] };
    for (const row of typed) {
      const outcome = await outcomeOf(testEnv, row.phrase);
      judged[judge(row, outcome)].push(`${row.phrase} → ${outcome.how}: ${outcome.commands.join("; ")}`);
    }
    t.diagnostic(`${judged.right.length} of ${typed.length} are right`);
    assert.deepEqual(judged["wrong change"], []);
    // A part of a table can only show that the whole has too many misses.
    assert.ok(rows.length - judged.missed.length >= minShare * rows.length, judged.missed.join("\n"));
  });
}
