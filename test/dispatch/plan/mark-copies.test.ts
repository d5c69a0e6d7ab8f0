// Tests that a commit shows a random value only if its requester typed it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { commitView } from "../../../src/changes/commit.ts";
import { markCopies } from "../../../src/dispatch/plan/mark-copies.ts";
import { checkout } from "../../support/scripted-adapter.ts";

const [old, next] = ["p4Xw9KcT2mQz7Rvb", "N6gYt3LhV8dWq1Zs"];
const commit = {
  kind: "commit",
  apps: [],
  files: [{ path: "values.yaml", diff: [`-a: ${old}`, `+a: ${next}`] }],
  objects: [
    { kind: "object", object: checkout, operation: "update", call: {}, before: { a: old }, after: { a: next } },
  ],
  waiting: { objects: [] },
};

function valuesShown(args: object) {
  const { changes } = markCopies({ changes: [commit] }, { action: { params: {} }, args });
  return commitView(changes[0])
    .lines()
    .join()
    .match(new RegExp(`${old}|${next}`, "g"));
}

test("a commit's file and object show the typed value, and neither the old one nor one that a rollback brings", () => {
  assert.deepEqual(valuesShown({ variables: [{ key: "a", value: next }] }), [next, next]);
  assert.equal(valuesShown({ revision: 3 }), null);
});
