// Tries every verb that edits on objects that have no owner.

import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs } from "../../../src/commands/index.ts";
import { rows } from "./rows.ts";
import { testEveryVerb } from "./run.ts";

await testEveryVerb("cluster");

test("each verb that edits has a row", () => {
  const editing = [...verbs.values()].filter(({ edits }) => edits !== undefined).map(({ name }) => name);
  assert.deepEqual(editing.toSorted(), Object.keys(rows).toSorted());
});
