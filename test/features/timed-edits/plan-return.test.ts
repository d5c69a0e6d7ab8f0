// Tests which fields the return of a timed edit sets back, and when it is refused as not approved.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Edit, invertEdits } from "../../../src/core/records/edit.ts";
import type { TimedEdit } from "../../../src/core/records/timed-edit.ts";
import { isRefusal, type Refusal, refuse } from "../../../src/core/refusal.ts";
import type { PlanInput } from "../../../src/dispatch/plan/plan-input.ts";
import { nothingLeft, planReturn } from "../../../src/features/timed-edits/plan/return.ts";
import { findExcess } from "../../../src/features/timed-edits/plan/scope.ts";
import { valueAt } from "../../../src/kubernetes/edits.ts";
import { makePlan } from "../../approvals/make.ts";
import { forbidden } from "../../dispatch/execute/samples.ts";
import { sharedStore } from "../../dispatch/on-store.ts";
import { jobDeps, scriptedObject } from "../../dispatch/scripted-object.ts";
import { cart, checkout, commit, level, mode, setting, timedEdit, workload } from "./make.ts";
import { storeEdit } from "./stored.ts";

const store = await sharedStore();

interface Case {
  readonly edit?: Partial<TimedEdit>;
  readonly live?: ReturnType<typeof workload>;
  /** The object as its owner has it, if that is not `live`. */
  readonly owned?: ReturnType<typeof workload>;
  /** Replaces parts of the verb's plan. */
  readonly plan?: object;
  readonly refusal?: Refusal;
}

async function planned({ edit: more, live = workload(), owned = live, plan, refusal }: Case) {
  const { edit } = await storeEdit(store, more);
  const build = async (_ports: unknown, { commandContext: { returning = [] } }: PlanInput) => {
    const fields = returning.map((field) => ({ ...field, before: valueAt(owned, field.path) }));
    const byOwner = edit.owner === "git" && { changes: [commit] };
    return refusal ?? { ...makePlan("Set back"), ...byOwner, edits: { object: checkout, fields }, ...plan };
  };
  const { clusters } = scriptedObject({ reads: [live] });
  return planReturn(jobDeps(store), { ports: { clusters }, input: {}, build } as never, edit.id);
}

async function outcome(given: Case) {
  const plan = await planned(given);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return { returned: invertEdits(plan.edits?.fields ?? []), leftAlone: plan.returns?.leftAlone };
}

const two = { fields: [level, mode] };
const inGit = { owner: "git" } as const;

test("a return sets each temporary value back", async () => {
  assert.deepEqual(await outcome({ edit: two }), { returned: [level, mode], leftAlone: [] });
});

test("a field that has its original value is neither set nor reported as changed", async () => {
  const live = workload({ LEVEL: "info" });
  assert.deepEqual(await outcome({ edit: two, live }), { returned: [mode], leftAlone: [] });
});

test("a temporary value in Git is returned also if the cluster never got it", async () => {
  const given = { edit: inGit, live: workload({ LEVEL: "info" }), owned: workload() };
  assert.deepEqual(await outcome(given), { returned: [level], leftAlone: [] });
});

test("a field that somebody has changed in Git is left alone", async () => {
  const given = { edit: { ...two, ...inGit }, owned: workload({ LEVEL: "warn" }) };
  assert.deepEqual(await outcome(given), { returned: [mode], leftAlone: ["LEVEL of app"] });
});

test("a return that the verb refuses keeps that refusal", async () => {
  assert.equal(await planned({ refusal: forbidden }), forbidden);
});

async function assertRefused(given: Case, code: string, message: RegExp): Promise<void> {
  const plan = await planned(given);
  assert.ok(isRefusal(plan));
  assert.equal(plan.code, code);
  assert.match(plan.message, message);
}

test("nothing is returned to an object that was created again", () =>
  assertRefused({ live: workload({}, "u9") }, "busy", /was deleted/));

test("nothing is returned if somebody has changed every field", () =>
  assertRefused({ live: workload({ LEVEL: "warn" }) }, "busy", /^Somebody has changed LEVEL of app/));

test("nothing is left if Git has a third value", () =>
  assertRefused({ edit: inGit, owned: workload({ LEVEL: "warn" }) }, nothingLeft, /^No value is left/));

test("a restart that was not approved needs new votes, except in a record that lists none", () => {
  const { scope } = timedEdit();
  const planned = { ...scope, restarts: ["Deployment checkout"] };
  assert.equal(findExcess({ ...scope, restarts: [] }, planned), "It now also restarts Deployment checkout.");
  assert.deepEqual([findExcess(planned, planned), findExcess(scope, planned)], [null, null]);
});

const editing = (fields: readonly Edit[], object = checkout): Case => ({ plan: { edits: { object, fields } } });
const back = setting("LEVEL", "debug", "info");
const alreadySo = refuse("already-so", "Git has this value already.", "See what runs: `/ops status`");
const waiting = { commits: [{ says: "Add a cache" }], objects: [{ object: cart }] };
const inexact = /^Something else sets these fields now/;

const drifted: readonly (readonly [string, Case, RegExp])[] = [
  ["edits another object", editing([back], cart), inexact],
  ["edits one more field", editing([back, mode]), inexact],
  ["sets another value than the original", editing([{ ...back, after: "warn" }]), inexact],
  ["edits only a part of the field", editing([{ ...back, path: [...back.path, "part"] }]), inexact],
  ["edits the field's parent", editing([{ ...back, path: back.path.slice(0, -1) }]), inexact],
  [
    "edits another field than the one to remove",
    { ...editing([mode]), edit: { fields: [setting("LEVEL", undefined, "debug")] } },
    inexact,
  ],
  ["goes through another owner", { plan: { changes: [commit] } }, /^The change went through the cluster/],
  ["finds a new GitOps owner", { plan: { risks: [{ kind: "gitops-owns" }] } }, /has taken the object over/],
  ["would deploy other commits", { edit: inGit, plan: { changes: [{ ...commit, waiting }] } }, /such as Add a cache/],
  ["finds nothing to do while the cluster has the value", { edit: inGit, refusal: alreadySo }, /still has the temp/],
];

for (const [what, given, message] of drifted)
  test(`a return is refused if its plan ${what}`, () => assertRefused(given, "plan-drifted", message));

test("a return that reaches another object is not what was approved", () => {
  const { scope } = timedEdit();
  assert.match(findExcess(scope, { ...scope, objects: [checkout, cart] }) ?? "", /^It now also reaches .*cart/);
});

test("a risk of a return is new unless its kind was approved, or it is a minor forecast", async () => {
  const edit = { scope: { objects: [checkout], risks: ["mutable-tag"], hooks: [] } } as const;
  for (const [risk, hasNewRisks] of [
    [{ kind: "mutable-tag", level: "low" }, false],
    [{ kind: "unknown-effect", level: "low", isIndirect: true }, false],
    [{ kind: "outage", level: "high", isIndirect: true }, true],
  ] as const)
    assert.partialDeepStrictEqual(await planned({ edit, plan: { risks: [risk] } }), { returns: { hasNewRisks } });
});
