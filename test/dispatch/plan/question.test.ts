// Tests what the policy is told about a plan: its risks, the other verbs that it stands for, and its arguments.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { undoIfWorseParam } from "../../../src/core/verbs/undo-if-worse.ts";
import { buildQuestion, otherVerbQuestions, planScope, withoutDocuments } from "../../../src/dispatch/plan/question.ts";

const aboutRisks = (...risks: readonly object[]) =>
  planScope({ changes: [], risks } as never, { environmentOf: () => "", clustersOf: () => [] });

const [owned, bad] = [{ kind: "helm-owns" }, { kind: "bad-revision" }];

test("a kind of risk counts as catalogued only if each of its facts is", () => {
  const catalogued = { ...owned, catalogued: true };
  assert.deepEqual(aboutRisks(catalogued, bad).cataloguedRisks, [owned.kind]);
  assert.equal(aboutRisks(catalogued, owned).cataloguedRisks, undefined);
});

test("a risk that was there before is not new, unless it counts as new", () => {
  const known = { ...owned, isKnown: true };
  assert.deepEqual(aboutRisks(known, bad).newRisks, [bad.kind]);
  assert.deepEqual(aboutRisks(known, { ...bad, isKnown: true, countsAsNew: true }).newRisks, [bad.kind]);
});

test("a verb that both the plan and the definition name is asked about once, with the plan's arguments", () => {
  const verb = { action: { alsoDecidedAs: ["scale", "restart"] }, invocation: { args: { target: "checkout" } } };
  const plan = { changes: [], alsoDecidedAs: { verb: "scale", args: { replicas: "0" } } };
  assert.deepEqual(
    otherVerbQuestions(verb as never, plan as never, aboutRisks()).map(({ verb, args }) => [verb, args]),
    [
      ["scale", { replicas: "0" }],
      ["restart", { target: "checkout" }],
    ],
  );
});

test("no rule sees a manifest, a field of a form or `--undo-if-worse`", () => {
  const params = { manifest: { place: "document" }, note: { place: "field" }, target: { place: "target" } };
  const args = { manifest: "kind: Secret", note: "text", target: "checkout", [undoIfWorseParam]: "" };
  assert.deepEqual(withoutDocuments({ action: { params }, invocation: { args } } as never), { target: "checkout" });
});

test("another verb is asked about under the typed one, unless it is a side effect", async () => {
  const invoked = { action: { name: "rollback", params: {} }, invocation: { verb: "rollback", args: {} } };
  const alsoDecidedAs = [
    { verb: "sync", args: {} },
    { verb: "set image", args: {}, typed: "set image", sideEffect: "New values" },
  ];
  const plan = { changes: [], risks: [], alsoDecidedAs };
  const context = { person: { account: { userId: "ann" }, subject: null } };
  const question = await buildQuestion({} as never, invoked as never, plan as never, context as never);
  assert.ok(!isRefusal(question));
  assert.deepEqual(
    question.steps?.map(({ verb, typed }) => `${verb}, typed as ${typed}`),
    ["sync, typed as rollback", "set image, typed as set image"],
  );
});
