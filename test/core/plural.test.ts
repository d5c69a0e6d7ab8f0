// Tests the choice between the singular and the plural of a noun.
import assert from "node:assert/strict";
import { test } from "node:test";
import { counted, plural } from "../../src/core/text/plural.ts";

test("only a count of exactly one takes the singular", () => {
  assert.deepEqual(
    [0, 0.5, 1, 2].map((count) => counted(count, "core")),
    ["0 cores", "0.5 cores", "1 core", "2 cores"],
  );
  assert.deepEqual(
    [0, 1, 2].map((count) => plural(count, "rule")),
    ["rules", "rule", "rules"],
  );
});

test("an irregular plural is used as it is given", () => {
  assert.deepEqual(
    [1, 2].map((count) => counted(count, "query", "queries")),
    ["1 query", "2 queries"],
  );
});

test("nouns that end in y or s get their English plural", () => {
  assert.deepEqual(
    ["network policy", "day", "ingress", "patch"].map((noun) => plural(2, noun)),
    ["network policies", "days", "ingresses", "patches"],
  );
});
