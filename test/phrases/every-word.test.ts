// Holds every translation of another tool's line to one law: each word is used or named as left out.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { verbs } from "../../src/commands/index.ts";
import { tools, translate } from "../../src/language/parse/tools/translate.ts";

const starts = tools.flatMap((tool) =>
  tool.translations.map((translation) => ({
    start: [tool.names[0], ...translation.typed.split(" ").map((choices) => choices.split("|")[0])],
    flags: [
      ...`${tool.valueFlags} ${translation.valueFlags ?? "unheard-of"}`.split(/\s+/),
      ...Object.keys({ ...tool.flags, ...translation.flags }).filter((name) => name !== "dry-run"),
    ],
  })),
);

/** Each `%` becomes a word that occurs only once. */
const shapes = ["%", "deploy %", "pods", "pod/%", "%,%", "%=%", "--%", "-- %", "&& %", "> %", "because %"];

function linesOf({ start, flags }) {
  const flag = fc.constantFrom(...flags).map((name) => `${name.length === 1 ? "-" : "--"}${name}=%`);
  return fc.array(fc.oneof(fc.constantFrom(...shapes), flag), { maxLength: 4 }).map((pieces) => {
    let count = 0;
    return [...start, ...pieces].join(" ").replaceAll("%", () => `word${count++}x`);
  });
}

test("Guarantee (phrases): every word of another tool's line is in the command, or is named as left out", async () => {
  for (const start of starts)
    await fc.assert(
      fc.property(linesOf(start), (line) => {
        const translated = translate(line.split(" "), verbs, 0);
        if (translated === null || translated.isInstead) return;
        const shown = `${translated.command} ${translated.note} ${JSON.stringify(translated.workload)}`;
        for (const word of line.match(/word\d+x/g) ?? []) assert.ok(shown.includes(word), `${word}: ${shown}`);
      }),
      { numRuns: 25 },
    );
});

test("a switch that is turned off is not turned on", () => {
  assert.equal(translate("kubectl -n a logs b -p=false".split(" "), verbs).command, "logs b -n a");
  assert.match(translate("helm upgrade b c --reuse-values=false".split(" "), verbs).command, /--dry-run$/);
});

test("a flag that leaves a change the same is named, and the change is offered", () => {
  const { command, note } = translate("kubectl rollout restart deploy/b --timeout 5m".split(" "), verbs);
  assert.deepEqual([command, note], ["restart deploy/b", "Left out: “--timeout=5m”."]);
});
