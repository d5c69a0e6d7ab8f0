// At exit, checks the wording of every refusal that the tests produced.
import { subscribe } from "node:diagnostics_channel";
import { createRequire } from "node:module";
import type { Refusal } from "../../src/core/refusal.ts";

const heard = new Map<string, Refusal>();
subscribe("countersign:refusal", (said) => {
  const refusal = said as Refusal;
  heard.set(`${refusal.message} ${refusal.hint}`, refusal);
});

process.on("exit", () => {
  if (heard.size === 0) return;
  // Loaded only now, and only where something was refused: most test processes need no verbs.
  const { refusalProblems } = createRequire(import.meta.url)("./refusal-rules.ts");
  const faults = new Set([...heard.values()].flatMap(refusalProblems));
  if (faults.size === 0) return;
  process.exitCode = 1;
  process.stdout.write(`✖ failing tests: words of refusals\n${[...faults].join("\n")}\n`);
});
