// Tests that the approvers of an old plan are shown every difference when the plan changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";
import type { Goal, Plan } from "../../src/core/records/plan.ts";
import { planChanges } from "../../src/dispatch/plan/drift.ts";
import { sampleRequest } from "../store/samples.ts";

const { plan } = sampleRequest();
const [change] = plan.changes as readonly PreviewedChange[];
assert.ok(change !== undefined);
const rollout: Goal = { kind: "rollout", object: change.object };
const changed = (over: Partial<PreviewedChange>): Partial<Plan> => ({ changes: [{ ...change, ...over }] });
const risk = { kind: "mutable-tag", level: "low", says: "Images are named by tags.", object: "checkout" } as const;

const cases: readonly (readonly [string, Partial<Plan>, Partial<Plan>, RegExp])[] = [
  ["a new risk", {}, { risks: [risk] }, /^new risk: Images are named by tags\.$/],
  ["a risk that is none any more", { risks: [risk] }, {}, /^no risk any more: Images are named by tags\.$/],
  ["another value", {}, changed({ after: { spec: { replicas: 4 } } }), /spec\.replicas: 2 → 4$/],
  ["a field that is kept", {}, changed({ after: { spec: { replicas: 2 } } }), /would keep spec\.replicas as it is$/],
  [
    "another call",
    {},
    changed({ call: { ...change.call, method: "PUT" } }),
    /would be written by another call: PUT \//,
  ],
  ["an object that is left alone", {}, { changes: [] }, /would not be changed any more$/],
  ["another proof of the end", {}, { goals: [rollout] }, /^what must be true before it counts as done changed$/],
  ["a planned start", {}, { notBefore: 1 }, /^when it starts changed$/],
  ["what follows", {}, { followUp: { verb: "apply", args: {} } }, /^what is asked for afterwards changed$/],
  ["another meaning of the verb", {}, { schema: 2 }, /^what scale means changed$/],
];

for (const [name, before, after, says] of cases) {
  test(`${name} is named`, () => {
    const lines = planChanges({ ...plan, ...before }, { ...plan, ...after });
    assert.equal(lines.length, 1, lines.join("\n"));
    assert.match(lines[0] ?? "", says);
  });
}
