// Tests that a command of 40,000 characters, Slack's maximum, is parsed without blocking others.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs } from "../../src/commands/index.ts";
import { parse } from "../../src/dispatch/parse/parse.ts";

const max = 40_000;

for (const verb of ["", "why ", "changes ", "metrics ", "search "])
  test(`a text as long as Slack takes is read at once after “${verb}”`, () => {
    for (const part of ["a", "a ", "?", "a-", "."]) {
      const began = performance.now();
      parse(`${verb}${part.repeat((max - 10) / part.length)}!x`, verbs);
      assert.ok(performance.now() - began < 1_000, part);
    }
  });
