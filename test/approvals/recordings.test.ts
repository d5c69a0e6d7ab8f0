// Tests which rules let somebody read the recording of a shell.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { makePolicy, makeQuestion, makeRule } from "./make.ts";

test("only a rule that lists the verb lets somebody read a recording", () => {
  const question = makeQuestion({ verb: "recording", verbKind: "read" });
  const decideBy = (match: object) => decidePolicy(makePolicy([makeRule("one", match, { kind: "allow" })]), question);

  assert.equal(decideBy({ verbs: ["recording"] }).kind, "allow");
  for (const match of [{}, { verbs: ["*"] }, { verbKinds: ["read"] }]) assert.equal(decideBy(match).code, "no-rule");
});
