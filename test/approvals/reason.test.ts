// Tests what a requester is told when the reason is missing or has the wrong form.
import assert from "node:assert/strict";
import { test } from "node:test";
import { openRequest } from "../../src/approvals/lifecycle/open-request.ts";
import { statementVerb } from "../../src/core/records/statement.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { both, everyone } from "./fixtures.ts";
import { makeOpening } from "./make.ts";

function hintFor(verb: string, reason: string | null): string {
  const reasonToAsk = { kind: "pattern", pattern: "OPS-\\d+", example: "OPS-12" } as const;
  const opened = openRequest(
    makeOpening({ ...both, reasonToAsk }, everyone, { reason, invocation: { verb, args: {} } }),
  );
  assert.ok(isRefusal(opened));
  return opened.hint;
}

test("a requester without a reason is told where in the command to add one", () => {
  assert.equal(hintFor("rollback", null), "Add one at the end of the command, for example: because OPS-12");
});

test("a reason in the wrong form gets the example alone", () => {
  assert.equal(hintFor("rollback", "it crashes"), "For example: OPS-12");
});

test("a caller of the approval service, who types no command, gets the example alone", () => {
  assert.equal(hintFor(statementVerb, null), "For example: OPS-12");
});
