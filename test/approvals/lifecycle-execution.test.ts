// Tests each rule of a request's lifecycle from the last check before execution to its end.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { Effect } from "../../src/approvals/lifecycle/events.ts";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import type { RequestId } from "../../src/core/ids.ts";
import { digestOf } from "../../src/core/json/digest.ts";
import type { Person } from "../../src/core/person.ts";
import type { Requirement } from "../../src/core/policy/policy.ts";
import type { Request } from "../../src/core/records/request.ts";
import { activeVotes, isOver } from "../../src/core/records/request.ts";
import {
  ann,
  approved,
  asker,
  ballot,
  claim,
  codes,
  context,
  everyone,
  executing,
  held,
  pending,
  stranger,
  verifying,
  written,
} from "./fixtures.ts";
import * as make from "./make.ts";
import { codeOf, makeRequirement, minute, ok, start, votes } from "./make.ts";

describe("the last check before execution", () => {
  test("another digest is refused", () => {
    assert.equal(codeOf(step(approved(), claim(approved(), { digest: digestOf("two") }), context())), "plan-drifted");
  });

  test("the plan is replaced only if the new one knows something else", () => {
    const stored = approved();
    const affected = { affects: {}, risks: stored.plan.risks, highlights: [], notes: ["It has no pods."] };
    const request = { ...stored, plan: { ...stored.plan, affects: {}, notes: ["It has no pods."] } };
    const planAfter = (more: object) =>
      ok(step(request, claim(request, { affected: { ...affected, ...more } }), context())).request.plan;

    assert.equal(planAfter({}), request.plan);
    assert.deepEqual(planAfter({ notes: [] }).notes, []);
    assert.deepEqual(planAfter({ highlights: ["It has a user."] }).highlights, ["It has a user."]);
  });

  test("a vote of somebody who left the group, or the company, does not count any more", () => {
    for (const standing of [
      { ...eligibilityOf(ann), groups: [] },
      { ...eligibilityOf(ann), active: false },
    ]) {
      const eligibilities = new Map([...make.eligibilityByHuman(everyone), [ann.human, standing]]);
      const { request, effects } = ok(step(approved(), claim(approved()), context({ eligibilities })));
      assert.deepEqual([request.state, request.says, request.execution], ["pending", "1 approval from platform", null]);
      assert.deepEqual(codes(effects), ["execution.refused", "vote.voided"]);
    }
  });

  test("a freeze or a denial that came in between stops it", () => {
    const frozen = {
      kind: "deny",
      code: "frozen",
      rule: "quiet",
      reason: "holidays",
      because: [],
      policy: make.policyDigest,
    };
    assert.equal(codeOf(step(approved(), claim(approved(), { decision: frozen }), context())), "frozen");
  });

  test("Guarantee (policy): A waiting request must satisfy both the policy under which it was made and the current policy", () => {
    const decided = (requirement: Requirement) => ({
      kind: "approvals",
      rules: ["new"],
      requirement,
      because: [],
      policy: digestOf("new"),
    });
    const less = ok(step(pending(), ballot(pending(), ann), context())).request;
    assert.equal(
      codeOf(step(less, claim(less, { decision: decided(makeRequirement(votes(1, "platform"))) }), context())),
      "not-eligible",
    );
    const more = decided(makeRequirement(votes(2, "platform")));
    const { request } = ok(step(approved(), claim(approved(), { decision: more }), context()));
    assert.deepEqual([request.state, request.says], ["pending", "1 approval from platform"]);
    assert.equal(activeVotes(request).length, 2);
  });

  test("Guarantee (emergencies): During a halt no change starts, and a running change makes no further write", () => {
    const halted = context({ halted: true });
    assert.equal(codeOf(step(approved(), claim(approved()), halted)), "halted");
    const intent = { kind: "step-recorded", ...held, step: { ...written, state: "intended" } } as const;
    assert.equal(codeOf(step(executing(), intent, halted)), "halted");
    assert.equal(codeOf(step(executing(), { kind: "step-recorded", ...held, step: written }, halted)), "not refused");
  });
});

describe("one runner", () => {
  test("Guarantee (execution): Only one replica can start a request", () => {
    assert.equal(codeOf(step(executing(), claim(executing(), { runner: "r2" }), context())), "execution-started");
  });

  test("who was overtaken records nothing any more, not even with the right name", () => {
    const late = context({ now: start + minute });
    const recovery = { kind: "recovered", runner: "r1", leaseMs: minute } as const;
    assert.equal(codeOf(step(executing(), recovery, context())), "execution-started");
    const { request } = ok(step(executing(), recovery, late));
    assert.equal(request.execution?.fence, 2);
    assert.equal(codeOf(step(request, { kind: "step-recorded", ...held, step: written }, late)), "execution-started");
    assert.equal(codeOf(step(request, { kind: "heartbeat", ...held, leaseMs: minute }, late)), "execution-started");
  });

  test("no write is intended after the lease ran out; a write that happened is still recorded", () => {
    const late = context({ now: start + minute });
    const intent = { kind: "step-recorded", ...held, step: { ...written, state: "intended" } } as const;
    assert.equal(codeOf(step(executing(), intent, late)), "expired");
    assert.deepEqual(codes(ok(step(executing(), { kind: "step-recorded", ...held, step: written }, late)).effects), [
      "write.done",
    ]);
  });

  test("a lease that ran out is seen by the next tick", () => {
    const { effects } = ok(step(executing(), { kind: "tick" }, context({ now: start + minute })));
    assert.deepEqual(
      effects.map((effect) => effect.kind === "schedule" && effect.job),
      ["recover"],
    );
  });
});

test("one recover job per claim, however often the lease is made longer", () => {
  const jobsOf = (effects: readonly Effect[]) =>
    effects.flatMap((effect) => (effect.kind === "schedule" && effect.job === "recover" ? [effect.id] : []));
  const claimed = jobsOf(ok(step(approved(), claim(approved()), context())).effects);
  const beaten = [1, 2].flatMap((second) => {
    const at = context({ now: start + second * 1_000 });
    return jobsOf(ok(step(executing(), { kind: "heartbeat", ...held, leaseMs: minute }, at)).effects);
  });
  assert.equal(claimed.length, 1);
  assert.deepEqual([...new Set(beaten)], claimed);
  const late = context({ now: start + minute });
  assert.notDeepEqual(
    jobsOf(ok(step(executing(), { kind: "recovered", runner: "r2", leaseMs: minute }, late)).effects),
    claimed,
  );
});

test("after a restart only a request that was being written says that it was interrupted", () => {
  const recovery = { kind: "recovered", runner: "r2", leaseMs: minute } as const;
  const saysOf = (request: Request) => ok(step(request, recovery, context({ now: start + minute }))).request.says;
  assert.match(saysOf(executing()), /^interrupted/);
  assert.equal(saysOf(verifying()), "");
  assert.equal(saysOf({ ...verifying(), says: "2 of 3 pods are ready" }), "2 of 3 pods are ready");
});

test("a holder that stops hands over: its lease ends now, it intends nothing more, and only it can", () => {
  const handed = { kind: "handed-over", ...held } as const;
  for (const request of [executing(), verifying()]) {
    const { request: next, effects } = ok(step(request, handed, context({ now: start + 1 })));
    assert.deepEqual([next.state, next.execution?.leaseUntil, next.execution?.fence], [request.state, start + 1, 1]);
    assert.deepEqual(
      effects.map((effect) => (effect.kind === "schedule" ? [effect.job, effect.dueAt] : effect.kind)),
      [["recover", start + 1]],
    );
    assert.equal(codeOf(step(next, handed, context({ now: start + 2 }))), "expired");
  }
  const intent = { kind: "step-recorded", ...held, step: { ...written, state: "intended" } } as const;
  const { request } = ok(step(executing(), handed, context({ now: start + 1 })));
  assert.equal(codeOf(step(request, intent, context({ now: start + 1 }))), "expired");
  for (const other of [{ runner: "r9" }, { fence: 9 }])
    assert.equal(codeOf(step(executing(), { ...handed, ...other }, context())), "execution-started");
});

test("of a holder that is known to be gone the lease ends at once; of oneself, or over already, it does not", () => {
  const gone = { kind: "orphaned", runner: "r9" } as const;
  const { request, effects } = ok(step(executing(), gone, context({ now: start + 1 })));
  assert.equal(request.execution?.leaseUntil, start + 1);
  assert.equal(request.execution?.fence, 1, "it is the recovery that takes it over");
  assert.deepEqual(
    effects.map((effect) => (effect.kind === "schedule" ? [effect.job, effect.dueAt] : effect.kind)),
    [["recover", start + 1]],
  );
  const stale = { kind: "step-recorded", ...held, step: { ...written, state: "intended" } } as const;
  assert.equal(codeOf(step(request, stale, context({ now: start + 1 }))), "expired", "it intends nothing more");
  assert.equal(codeOf(step(executing(), { kind: "orphaned", runner: held.runner }, context())), "already-so");
  assert.equal(codeOf(step(request, gone, context({ now: start + 2 }))), "already-so");
  assert.equal(codeOf(step(approved(), gone, context())), "already-so");
});

describe("the end", () => {
  test("Guarantee (execution): A change is reported as done only after the bot has read its result back from the cluster", () => {
    const done = { kind: "ended", ...held, outcome: "done", message: "3 of 3 ready" } as const;
    assert.equal(codeOf(step(executing(), done, context())), "bad-argument");
    assert.equal(codeOf(step(executing(), { kind: "written-all", ...held }, context())), "bad-argument");
    const { request, effects } = ok(step(verifying(), done, context()));
    assert.equal(request.state, "done");
    assert.deepEqual(codes(effects), ["execution.verified", "execution.ended"]);
  });

  test("rollback, pause and cancel end the watching; others wait, and nothing interrupts the writing", () => {
    const later = (verb: string) => ({ kind: "supersede", verb, request: "r-0000001" as RequestId }) as const;
    for (const verb of ["rollback", "pause", "cancel"])
      assert.equal(ok(step(verifying(), later(verb), context())).request.state, "superseded");
    assert.equal(codeOf(step(verifying(), later("scale"), context())), "target-locked");
    assert.equal(codeOf(step(executing(), later("rollback"), context())), "target-locked");
    assert.equal(
      ok(step(verifying(), { kind: "cancel", by: asker, reason: null }, context())).request.state,
      "superseded",
    );
  });

  test("the asker and approvers cancel before the start, nobody while it is written", () => {
    const cancel = (request: Request, by: Person) => step(request, { kind: "cancel", by, reason: null }, context());
    for (const by of [asker, ann]) assert.equal(ok(cancel(approved(), by)).request.state, "cancelled");
    assert.equal(codeOf(cancel(approved(), stranger)), "not-yours");
    assert.equal(codeOf(cancel(executing(), asker)), "execution-started");
  });

  test("nothing leaves an end", () => {
    const over = ok(step(approved(), { kind: "cancel", by: asker, reason: null }, context())).request;
    assert.ok(isOver(over));
    for (const event of [
      ballot(over, ann),
      claim(over),
      { kind: "tick" } as const,
      { kind: "posted", cardTs: "1" } as const,
    ])
      assert.equal(codeOf(step(over, event, context())), "request-over");
  });
});
