// Tests the last check before a write: locks, halts, stopped runs, time limits and freezes.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Store } from "../../../src/core/ports/store.ts";
import type { Request } from "../../../src/core/records/request.ts";
import { refuse } from "../../../src/core/refusal.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { checkMayWrite } from "../../../src/dispatch/execute/may-write.ts";
import { executing } from "../../approvals/fixtures.ts";
import { codeOf, makeMatch, makePolicy, minute, requestId, start } from "../../approvals/make.ts";
import { depsOn, directoryDown, peopleWithout } from "../on-store.ts";

interface Stored {
  readonly halt?: object;
  readonly run?: object;
  readonly temporary?: object;
}

function depsWith({ halt, run, temporary }: Stored, more: Partial<Deps> = {}): Deps {
  const store = {
    settings: { get: async () => halt ?? null },
    runs: { get: async () => run ?? null },
    temporaryChanges: { get: async () => temporary ?? null },
  };
  const verbs = new Map([["rollback", { name: "rollback", kind: "change", params: {} }]]);
  return depsOn(store as unknown as Store, { verbs, ...more } as Partial<Deps>);
}

const request = executing();
const runId = "r-4k7m2qx-2";
const withPlan = (more: object): Request => ({ ...request, plan: { ...request.plan, ...more } });
const ofSetting = withPlan({ changes: [{ kind: "setting", setting: "halted", before: {}, after: null }] });
const step: Request = { ...request, under: { request: requestId, met: null, run: runId, step: "a", account: "ops" } };

function freezeOf(namespace: string): Pick<Deps, "policy"> {
  const window = { kind: "between", from: start, until: start + minute } as const;
  const freeze = { name: "sale", match: makeMatch({ namespaces: [namespace] }), window, reason: "the sale" };
  return { policy: () => makePolicy([], [freeze]) };
}

test("while the bot refuses all changes, not even a setting is written", async () => {
  const locked = refuse("halted", "The audit log is broken.", "Tell the admin of the bot.");
  const deps = depsWith({}, { checkChangesAllowed: () => locked });
  for (const one of [request, ofSetting]) assert.equal(await checkMayWrite(deps, one), locked);
});

test("a halt stops every write but that of a setting", async () => {
  const deps = depsWith({ halt: { by: "Ana" } });
  assert.equal(codeOf(await checkMayWrite(deps, request)), "halted");
  assert.equal(await checkMayWrite(deps, ofSetting), null);
});

test("a step of a stopped run writes nothing, and the undo of a step still does", async () => {
  const runAt = (role: string, trouble: object | null) => depsWith({ run: { id: runId, trouble, turn: { role } } });
  const stopped = { says: "Ana stopped it." };
  const refusal = await checkMayWrite(runAt("step", stopped), step);
  assert.deepEqual([refusal?.code, refusal?.message], ["request-over", "The run was stopped."]);
  assert.equal(await checkMayWrite(runAt("step", null), step), null);
  assert.equal(await checkMayWrite(runAt("undo", stopped), step), null);
});

test("a step writes nothing from the moment at which its run gives it up", async () => {
  const until = (givenUpAt: number) =>
    depsWith({ run: { id: runId, trouble: null, turn: { role: "step", givenUpAt } } });
  assert.equal((await checkMayWrite(until(start), step))?.message, "The step's time is over.");
  assert.equal(await checkMayWrite(until(start + 1), step), null);
});

test("a temporary change is not written once its time is over", async () => {
  const temporary = withPlan({ end: { afterMs: minute } });
  const until = (endsAt: number) => depsWith({ temporary: { ending: null, endsAt } });
  assert.equal(codeOf(await checkMayWrite(until(start), temporary)), "expired");
  assert.equal(await checkMayWrite(until(start + 1), temporary), null);
});

test("a freeze stops the writes that it matches, except those that may go through freezes", async () => {
  const frozen = depsWith({}, freezeOf("shop"));
  assert.equal(codeOf(await checkMayWrite(frozen, request)), "frozen");
  assert.equal(await checkMayWrite(frozen, request, { throughFreezes: true }), null);
  assert.equal(await checkMayWrite(depsWith({}, freezeOf("billing")), request), null);
});

test("nothing is written while the freezes can't be read", async () => {
  const deps = depsWith({}, { freezesNow: () => Promise.reject(new Error("away")) });
  assert.equal(codeOf(await checkMayWrite(deps, request)), "freezes-unknown");
});

test("during any freeze, nothing is written for a requester or a beneficiary who can't be looked up", async () => {
  const grant = withPlan({ access: { beneficiary: { human: "slack:T1/ben", userId: "ben", name: "ben" } } });
  for (const unknown of ["asker", "ben"]) {
    const people = peopleWithout(unknown);
    assert.equal(await checkMayWrite(depsWith({}, { ...freezeOf("billing"), people }), grant), directoryDown);
    assert.equal(await checkMayWrite(depsWith({}, { people }), grant), null);
  }
});

test("a freeze that is over does not hold up a requester who can't be looked up", async () => {
  const clock = { now: () => start + 2 * minute } as Deps["clock"];
  const deps = depsWith({}, { ...freezeOf("shop"), clock, people: peopleWithout("asker") });
  assert.equal(await checkMayWrite(deps, request), null);
});

test("the commit of an automatic undo is not sent or merged after its window, but one that has landed is synced", async () => {
  const undo = (until: number, commit: object) =>
    ({ ...withPlan({ changes: [{ kind: "commit" }] }), undoes: { until }, execution: { commit } }) as Request;
  assert.equal(await checkMayWrite(depsWith({}), undo(start + minute, {})), null);
  assert.equal(codeOf(await checkMayWrite(depsWith({}), undo(start, {}))), "expired");
  assert.equal(await checkMayWrite(depsWith({}), undo(start, { landed: {} })), null);
});
