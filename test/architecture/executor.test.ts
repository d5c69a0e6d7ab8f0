// Tests what the executor loads: few lines, no wording, and every guard.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isIn, readSource } from "./graph.ts";
import { countLines, executor, loadedBy, maxExecutorLines, rankImports } from "./loaded.ts";

const loaded = loadedBy(executor);
const paths = loaded.map(({ file }) => file);

test("the executor loads no more lines than its cap, and the cap falls with them", () => {
  const lines = countLines(loaded);
  const found = `The executor loads ${lines} lines, and its cap is ${maxExecutorLines}.`;
  assert.ok(lines <= maxExecutorLines, `${found} Don't raise it. To see what to cut: node test/architecture/loaded.ts`);
  assert.ok(maxExecutorLines - lines <= 300, `${found} Lower the cap, in loaded.ts and in the docs.`);
});

test("dynamic imports count and types do not, and an import weighs what only it brings in", () => {
  const texts = {
    "a.ts": 'import { b } from "./b.ts";\nimport type { T } from "./t.ts";\nawait import(\n"./c.ts");\n',
    "b.ts": 'import { type D } from "./d.ts";\n',
    "c.ts": 'export { d } from "./d.ts";\n\n',
    "d.ts": "\n".repeat(10),
    "t.ts": "\n".repeat(100),
  };
  const graph = new Map(Object.entries(texts).map(([file, text]) => [file, readSource(file, text)]));
  assert.equal(countLines(loadedBy("a.ts", graph)), 17);
  assert.deepEqual(rankImports("a.ts", graph), ["2 a.ts → c.ts", "1 a.ts → b.ts"]);
});

test("the executor loads nothing by a computed name, which the count would miss", () => {
  const computed = loaded.filter(({ text }) => /\bimport\(\s*[^"\s]|\bcreateRequire\b|\bnew Worker\b/.test(text));
  assert.deepEqual(
    computed.map(({ file }) => file),
    [],
  );
});

test("the executor loads no card, audit sentence, parser, lint, simulation, or step that gives an approval", () => {
  const unwanted = [
    "src/dispatch/render",
    "src/changes/display",
    "src/changes/render",
    "src/audit/sentences",
    "src/dispatch/parse/parse.ts",
    "src/approvals/lint",
    "src/approvals/simulate",
    "src/approvals/lifecycle/votes.ts",
    "src/approvals/lifecycle/break-glass.ts",
  ];
  assert.deepEqual(
    paths.filter((file) => isIn(file, unwanted)),
    [],
  );
});

test("the executor imports what decides whether a write happens, so that no port can replace it", () => {
  const guards = [
    "src/approvals/freezes/freeze.ts",
    "src/approvals/lifecycle/claim.ts",
    "src/approvals/lifecycle/execution.ts",
    "src/approvals/lifecycle/executor-step.ts",
    "src/approvals/policy/policy.ts",
    "src/approvals/quorum/counting-votes.ts",
    "src/approvals/quorum/quorum.ts",
    "src/approvals/risks/risks.ts",
    "src/dispatch/decide/decide-again.ts",
    "src/dispatch/decide/recheck-break-glass.ts",
    "src/dispatch/emergencies/read-freezes.ts",
    "src/dispatch/execute/may-write.ts",
    "src/dispatch/plan/plan-digest.ts",
    "src/dispatch/plan/prepare.ts",
    "src/dispatch/record-audit.ts",
    "src/dispatch/request/run-transition.ts",
    "src/dispatch/request/store-step.ts",
  ];
  const imported = new Set(
    loaded.flatMap(({ imports }) => imports.filter(({ kind }) => kind === "static").map(({ target }) => target)),
  );
  assert.deepEqual(
    guards.filter((file) => !imported.has(file)),
    [],
  );
});
