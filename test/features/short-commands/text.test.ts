// Tests which text a short command may hold, and which may follow it in a form.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs } from "../../../src/commands/index.ts";
import { readExpansion } from "../../../src/features/short-commands/check.ts";
import { expand, listUsable } from "../../../src/features/short-commands/expand.ts";
import { codeOf } from "../../approvals/make.ts";
import { refusedAs } from "../../commands/make.ts";
import { inputOf } from "../../dispatch/fake-handling.ts";

function problemOf(command) {
  const read = readExpansion(command, [], verbs);
  return typeof read === "string" ? read : "none";
}

test("a short command holds no credential, no text after -- and no reason, however it is spelled", () => {
  for (const [command, expected] of [
    [`logs cart --grep ghp_${"a1B2".repeat(9)}`, /^It holds a credential\. Remove it\.$/],
    ['schedule "exec cart -- ls"', /can't hold text after --/],
    ["restart cart —reason=hangs", /can't give a reason or a note/],
  ])
    assert.match(problemOf(command), expected, command);
});

test("in a read, “because” is an ordinary word", () => {
  assert.equal(problemOf("logs cart --grep because"), "none");
});

test("a form takes no text after -- behind a short command, since Slack may have altered it", () => {
  const [short] = listUsable([{ name: "x", command: "exec cart", description: "" }], verbs);
  const parsedIn = (surface, text) => expand(inputOf(text, { surface }), short, verbs).parsed;
  assert.match(refusedAs(parsedIn("form", "x -- ls")), /^bad-argument: .*may not arrive intact/);
  assert.equal(codeOf(parsedIn("form", "x")), "not refused");
  assert.equal(codeOf(parsedIn("slash", "x -- ls")), "not refused");
});
