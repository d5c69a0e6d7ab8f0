// Tests the verdicts on a column's new type that no sample value shows.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findLoss, findRewrite } from "../../../../src/integrations/postgres/inspect/preview/type-change.ts";

function type(text: string) {
  const name = text.replace(/\(.*/, "");
  return { id: name, name, text, isArray: false, sameBytesAs: [] };
}

for (const [from, to, loss, rewrite] of [
  ["int8", "int4", null, "rewrite"],
  ["int4", "numeric(5,-2)", "rounds values", "rewrite"],
  ["numeric", "numeric(30,10)", "rounds values", "rewrite"],
  ["numeric(9)", "numeric(12,0)", null, null],
  ["int8", "float8", "can round values", "rewrite"],
  ["text", "varchar(5)", "cuts longer values", "rewrite"],
  ["text", "int4", "may change values", "rewrite"],
  ["numeric", "domain", "may change values", "may-rewrite"],
  ["interval", "interval(…)", "may change values", "may-rewrite"],
] as const)
  test(`a cast from ${from} to ${to}: ${loss ?? "no loss"}`, () => {
    const cast = { from: type(from), to: type(to), isExplicit: true };
    assert.deepEqual([findLoss(cast), findRewrite(cast, "UTC")], [loss, rewrite]);
  });
