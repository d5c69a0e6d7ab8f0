// Tests which writes go to PostgreSQL as one statement. The store's contract tests their effect.
import assert from "node:assert/strict";
import { test } from "node:test";
import { joinWrites } from "../../src/store/postgres/join-writes.ts";
import type { Statement } from "../../src/store/worker-messages.ts";

/** `a<b` writes a and reads b, and `?` does not say what it writes. */
function statement(text: string): Statement {
  const [writes = "", reads] = text.split("<");
  return { sql: text, params: [text], ...(text !== "?" && { writes }), ...(reads !== undefined && { reads }) };
}

const groups = (texts: string): string =>
  joinWrites(texts.split(" ").map(statement))
    .map(({ params }) => params.join("+"))
    .join(" ");

for (const [rule, given, sent] of [
  ["writes to different rows are joined", "jobs/1 jobs/10 audit", "jobs/1+jobs/10+audit"],
  ["two writes to one row are not", "jobs/1 audit jobs/1", "jobs/1+audit jobs/1"],
  ["a table includes its rows", "jobs/1 jobs jobs/2", "jobs/1 jobs jobs/2"],
  ["a write never reads what its statement writes earlier", "a<b b c<b", "a<b+b c<b"],
  ["a statement that does not say what it writes stays alone and in its place", "a ? b c", "a ? b+c"],
] as const)
  test(rule, () => assert.equal(groups(given), sent));

test("a joined statement fails unless each part changed the rows that it must", () => {
  const [joined] = joinWrites([statement("a"), { ...statement("b"), mustChange: 2 }]);
  assert.match(joined?.sql ?? "", / WHERE true AND \(SELECT COUNT\(\*\) FROM write1\) = 2$/);
  assert.equal(joined?.mustChange, 1);
});
