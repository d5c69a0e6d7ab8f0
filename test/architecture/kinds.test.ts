// Keeps questions about the kind of a change out of the code that all kinds share.
import assert from "node:assert/strict";
import { test } from "node:test";
import { byPath, isIn, sources } from "./graph.ts";

/** These ask `src/changes/kinds/` instead. */
const common = [
  "src/approvals/lifecycle",
  "src/dispatch/handle.ts",
  "src/dispatch/plan/drift.ts",
  "src/dispatch/plan/lock-keys.ts",
  "src/dispatch/render/card-buttons.ts",
  "src/dispatch/request/same-change.ts",
  "src/dispatch/restore",
  "src/dispatch/stages",
  "src/dispatch/vote",
];

const exceptions = [
  // Only SQL comes here.
  "src/approvals/lifecycle/cancel-write.ts",
  // The audit record of a write holds its statement or its command.
  "src/approvals/lifecycle/execution.ts",
];

const recognizers = [
  ...["isSql", "isSqlRead", "findSql", "findSqlWrite", "findLongWork", "isBeforeCommit"],
  ...["isPodCommand", "findPodCommand", "isHttpCall", "isStatement", "findStatementChange"],
  ...["findCommit", "isUnmerged", "awaitsMerge", "releaseIn", "findRunbookChange"],
];
const storedKind = '"(?:object|setting|release|commit|procedure|effect)"';
const question = new RegExp(`\\b(?:${recognizers.join("|")})\\b|(?:\\bkind [!=]==|\\bcase) ${storedKind}`, "g");

const questionsIn = (text: string): readonly string[] => text.match(question) ?? [];

test("the common code of a request's lifecycle does not ask what kind of change it has", () => {
  const found = sources
    .filter(({ file }) => isIn(file, common) && !exceptions.includes(file))
    .flatMap(({ file, text }) => questionsIn(text).map((one) => `${file} has ${one}: add a question to ChangeKind`));
  assert.deepEqual(found, []);
});

test("the common code asks the record, and imports no single kind", () => {
  const kindFiles = sources.filter(({ text }) => /^export const \w+: ChangeKind\b/m.test(text)).map(({ file }) => file);
  const importers = sources.filter(({ imports }) => imports.some(({ target }) => kindFiles.includes(target)));
  assert.deepEqual(
    importers.map(({ file }) => file),
    ["src/changes/kinds/index.ts"],
  );
});

test("the lists of this test name what exists", () => {
  const stale = [
    ...common.filter((place) => !sources.some(({ file }) => isIn(file, [place]))),
    ...exceptions.filter((file) => questionsIn(byPath.get(file)?.text ?? "").length === 0),
    ...recognizers.filter((name) => !sources.some(({ text }) => text.includes(`${name}(`))),
  ];
  assert.deepEqual(stale, []);
});
