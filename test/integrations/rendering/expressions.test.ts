// Tests the forms of Flux's variables. test/contracts/flux-variables.ts holds the cases, which the real controller gets too.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applyOperator, replaceExpressions } from "../../../src/integrations/rendering/flux/expressions.ts";
import { sampleVariables, variableForms } from "../../contracts/flux-variables.ts";

const fill = (text: string): string =>
  replaceExpressions(text, (expression) => applyOperator(sampleVariables[expression.name] ?? "", expression));

test("each form of a variable gives what Flux gives", () => {
  for (const [text, expected] of variableForms) assert.equal(fill(text), expected, text);
});

test("a text that Flux can't parse is refused, and no default is quoted", () => {
  for (const rest of ["}", "A", "A-hunter2}", "A:=hunter2", "A/x}", "A#}", "a.b}", `A${":=$\u007bA".repeat(20)}`])
    assert.throws(() => fill(`$\u007b${rest}`), /: (a “\S+”|the variable \w) is not written as Flux's/, rest);
  assert.throws(
    () => fill(`$\u007bHOST#[a-z]}`),
    /does not support a pattern with more than “\*” for the variable HOST/,
  );
});
