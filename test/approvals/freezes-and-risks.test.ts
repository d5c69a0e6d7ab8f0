// Tests that the check before each write finds the same freeze as the decision about the request.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findBlockingFreeze } from "../../src/approvals/freezes/manual-freezes.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { makeMatch, makePlace, makePolicy, makeQuestion, makeRule } from "./make.ts";
import { outcome } from "./yaml-policy.ts";

const match = makeMatch({ if: { expression: "size(risks) == 0", zone: "UTC" } });
const freeze = { name: "still", match, reason: "", window: { kind: "between", from: 0, until: 9e15 } } as const;
const policy = makePolicy([makeRule("all", {}, { kind: "allow" })], [freeze]);

test("a risk from the catalogue takes neither a change nor its step out of a freeze", () => {
  const risks = ["data-loss"];
  const step = { step: "last", verb: "restart", verbKind: "change", args: {}, places: [makePlace()], risks };

  for (const [more, expected] of [
    [{}, "allowed"],
    [{ cataloguedRisks: risks }, "still"],
    [{ steps: [{ ...step, cataloguedRisks: risks }] }, "still"],
  ]) {
    const question = makeQuestion({ risks, ...more });
    assert.equal(outcome(decidePolicy(policy, question)), expected);
    assert.equal(findBlockingFreeze(policy, question)?.name ?? "allowed", expected);
  }
});

test("the check agrees with the decision about an implied restart that has its own risks", () => {
  const risks = ["data-loss"];
  const ofRestarts = { ...policy, freezes: [{ ...freeze, match: { ...match, verbs: ["restart"] } }] };
  const implied = [{ verb: "restart", args: {}, places: [makePlace()], risks }];
  const question = makeQuestion({ risks, cataloguedRisks: risks, implied });
  assert.equal(
    findBlockingFreeze(ofRestarts, question)?.name ?? "allowed",
    outcome(decidePolicy(ofRestarts, question)),
  );
});
