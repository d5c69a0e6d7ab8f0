// Tests in which states the steps of an execution are refused, and what they put into the audit log.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { applyEvents } from "../../src/approvals/lifecycle/step-through.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import { digestOf } from "../../src/core/json/digest.ts";
import type { Request, StepRecord } from "../../src/core/records/request.ts";
import {
  allow,
  ann,
  approved,
  ballot,
  ben,
  both,
  claim,
  cleo,
  codes,
  context,
  executing,
  held,
  pending,
  verifying,
  written,
} from "./fixtures.ts";
import { codeOf, ok } from "./make.ts";

const record = (request: Request, state: StepRecord["state"]) =>
  step(request, { kind: "step-recorded", ...held, step: { ...written, state } }, context());

describe("a claim", () => {
  test("it denies the request if the current policy needs no more denials than it has", () => {
    const ready = approved({ ...both, denyThreshold: 2 });
    const opposed = ok(step(ready, ballot(ready, cleo, "deny"), context())).request;
    assert.equal(ok(step(opposed, claim(opposed), context())).request.state, "executing");
    const decision = { ...allow, kind: "approvals", requirement: both };
    const { request } = ok(step(opposed, claim(opposed, { decision }), context()));
    assert.deepEqual([request.state, request.execution], ["denied", null]);
  });

  test("the right to use break-glass replaces no approval unless somebody has used it", () => {
    const eligibilities = new Map([...context().eligibilities, [ann.human, { ...eligibilityOf(ann), groups: [] }]]);
    const { request } = ok(step(approved(), claim(approved(), { breakGlass: null }), context({ eligibilities })));
    assert.deepEqual([request.state, request.execution], ["pending", null]);
  });

  test("it does not wait for the renewal of groups that have not expired", () => {
    const eligibilities = new Map([
      [ann.human, { ...eligibilityOf(ann), groups: [] }],
      [ben.human, { ...eligibilityOf(ben), isRenewing: true }],
    ]);
    assert.equal(ok(step(approved(), claim(approved()), context({ eligibilities }))).request.state, "pending");
  });

  test("a denial that rests on expired groups asks for a new sign-in", () => {
    const decision = { ...allow, kind: "deny", code: "no-rule", rule: "", reason: "No.", needsFreshGroups: true };
    assert.equal(codeOf(step(approved(), claim(approved(), { decision }), context())), "groups-too-old");
  });

  test("a request that is being verified is already running", () => {
    assert.equal(codeOf(step(verifying(), claim(verifying()), context())), "execution-started");
  });
});

describe("a request that does not start", () => {
  const waits = { kind: "waits", message: "waiting for the freeze to end" } as const;

  test("the same reason for waiting is stored once", () => {
    const { request } = ok(step(approved(), waits, context()));
    assert.deepEqual([request.says, request.onHold], [waits.message, true]);
    assert.equal(codeOf(step(request, waits, context())), "already-so");
  });

  test("only an approved request is put on hold", () => {
    for (const request of [pending(), executing()]) assert.equal(codeOf(step(request, waits, context())), "already-so");
  });

  test("only an approved request is abandoned", () => {
    const abandoned = { kind: "abandoned", message: "the object is gone" } as const;
    assert.equal(ok(step(approved(), abandoned, context())).request.state, "failed");
    for (const request of [pending(), executing()])
      assert.equal(codeOf(step(request, abandoned, context())), "not-eligible");
  });

  test("it ends as already done only before a claim, and only for the plan that was compared", () => {
    const done = { kind: "already-done", by: null, digest: approved().plan.digest } as const;
    assert.equal(ok(step(approved(), done, context())).request.state, "done");
    assert.equal(codeOf(step(executing(), done, context())), "execution-started");
    assert.equal(codeOf(step(approved(), { ...done, digest: digestOf("two") }, context())), "busy");
  });
});

describe("the record of a write", () => {
  test("none is accepted once all changes are written", () => {
    assert.equal(codeOf(record(verifying(), "unknown")), "execution-started");
  });

  test("the outcome takes the place of the intent", () => {
    const { request } = ok(record(ok(record(executing(), "intended")).request, "written"));
    assert.deepEqual(request.execution?.steps, [written]);
  });

  test("a change that was only intended, was refused or has an unknown outcome does not count as written", () => {
    const codeAfter = (state: StepRecord["state"]) =>
      codeOf(step(ok(record(executing(), state)).request, { kind: "written-all", ...held }, context()));
    for (const state of ["intended", "refused", "unknown"] as const) assert.equal(codeAfter(state), "bad-argument");
    for (const state of ["written", "found-done", "proposed"] as const) assert.equal(codeAfter(state), "not refused");
  });

  test("the audit log tells a refused write from one whose outcome is unknown", () => {
    const outcomesOf = (state: StepRecord["state"]) =>
      ok(record(executing(), state)).effects.flatMap((effect) =>
        effect.kind === "audit" ? [effect.event.outcome] : [],
      );
    assert.deepEqual([outcomesOf("refused"), outcomesOf("unknown")], [["refused"], ["failed"]]);
  });

  test("a heartbeat that is stored with it schedules no second recovery", () => {
    const events = [
      { kind: "step-recorded", ...held, step: written },
      { kind: "heartbeat", ...held, leaseMs: 30_000 },
    ] as const;
    const { request, effects } = ok(applyEvents(step, executing(), events, context()));
    assert.equal(request.execution?.leaseUntil, context().now + 30_000);
    assert.deepEqual(
      effects.filter(({ kind }) => kind === "schedule"),
      [],
    );
  });

  test("the same outcome is recorded once", () => {
    assert.equal(codeOf(record(ok(record(executing(), "written")).request, "written")), "already-so");
  });

  for (const [state, code] of [
    ["intended", "write.intended"],
    ["written", "write.done"],
    ["changed", "write.done"],
    ["found-done", "write.done"],
    ["refused", "write.failed"],
  ] as const)
    test(`“${state}” is audited as ${code}`, () => {
      assert.deepEqual(codes(ok(record(executing(), state)).effects), [code]);
    });

  for (const [state, count] of [
    ["written", 1],
    ["found-done", 1],
    ["refused", 0],
  ] as const)
    test(`the record of the end counts “${state}” as ${count} written`, () => {
      const { request } = ok(record(executing(), state));
      const { effects } = ok(
        step(request, { kind: "ended", ...held, outcome: "failed", message: "stopped" }, context()),
      );
      assert.deepEqual(
        effects.flatMap((effect) => (effect.kind === "audit" ? [effect.event.details.written] : [])),
        [count],
      );
    });
});

test("a request ends as unconfirmed only after all its changes are written", () => {
  const ended = { kind: "ended", ...held, outcome: "unconfirmed", message: "not ready in time" } as const;
  assert.equal(codeOf(step(executing(), ended, context())), "bad-argument");
  assert.equal(ok(step(verifying(), ended, context())).request.state, "unconfirmed");
});
