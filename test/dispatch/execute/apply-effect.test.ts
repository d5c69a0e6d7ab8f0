// Tests what keeps a change in an outside system from being sent, and how its result is read back.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Effect, EffectState, SendOutcome } from "../../../src/core/ports/effects.ts";
import { httpCall } from "../../../src/core/records/http-call.ts";
import type { EffectChange } from "../../../src/core/records/plan.ts";
import type { Refusal } from "../../../src/core/refusal.ts";
import { watchEffect } from "../../../src/dispatch/execute/apply-effect.ts";
import { forbidden, frozen, unanswered, update } from "./samples.ts";
import { endLease, halt, meanwhile, type Script, type Scripted, Stage, summaryOf, takeOver } from "./stage.ts";

const identity = "https://notices.example";
const notice: EffectChange = {
  kind: "effect",
  system: "notices",
  identity,
  effect: "notice",
  on: "board",
  input: { text: "hello" },
  before: null,
};
const call: EffectChange = { ...notice, effect: httpCall };

interface EffectScript extends Script {
  readonly looks?: readonly Scripted<EffectState | Refusal>[];
  readonly sends?: readonly Scripted<SendOutcome>[];
  readonly effect?: Partial<Effect>;
}

/** A look or a call beyond the script fails the test. */
function staged({ looks = [], sends = [], effect: more, ...script }: EffectScript): Stage {
  const effects = { get: () => ({ identity, clusters: [], open: () => effect }) };
  const at = new Stage({ changes: [notice], ...script, deps: { effects, ...script.deps } });
  const effect: Effect = {
    retry: "if-undone",
    readState: at.answering("look", looks),
    send: at.answering("call", sends),
    ...more,
  };
  return at;
}

for (const [state, says] of [
  ["stays", "It stays as it is."],
  [{ stays: "it was there before" }, "It stays as it is: it was there before."],
] as const)
  test(`nothing is sent for what is already so: ${says}`, async () => {
    const at = staged({ looks: [state] });
    assert.equal(summaryOf(await at.apply()), "all-written");
    assert.deepEqual([at.steps, at.stored.says], [["written"], says]);
  });

for (const state of ["other", "done"] as const)
  test(`nothing is sent to a thing that has changed since the approval: ${state}`, async () => {
    const at = staged({ looks: [state] });
    assert.match(summaryOf(await at.apply()), /^failed: .*changed since it was looked at\.$/);
    assert.deepEqual(at.steps, ["refused"]);
  });

test("a state that can't be read fails a first call, and leaves an interrupted one unknown", async () => {
  assert.match(summaryOf(await staged({ looks: [forbidden] }).apply()), /^failed: .*forbids it/);
  assert.match(summaryOf(await staged({ known: "intended", looks: [forbidden] }).apply()), /^unknown: .*forbids it/);
});

test("a first call is sent even if it may never be repeated", async () => {
  const at = staged({ looks: ["undone"], sends: [{ kind: "done" }], effect: { retry: "never" } });
  assert.equal(summaryOf(await at.apply()), "all-written");
});

test("a call that the system refuses is not repeated", async () => {
  const at = staged({ looks: ["undone"], sends: [{ kind: "refused", refusal: forbidden }] });
  assert.match(summaryOf(await at.apply()), /^failed: .*forbids it\.$/);
});

test("a call without an answer is found done by a second look", async () => {
  const at = staged({ looks: ["undone", "done"], sends: [unanswered] });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual(at.steps, ["found-done"]);
});

for (const state of ["stays", { stays: "it was there before" }] as const)
  test(`an interrupted call is found done, not written, if the system says ${JSON.stringify(state)}`, async () => {
    const at = staged({ known: "intended", looks: [state] });
    assert.equal(summaryOf(await at.apply()), "all-written");
    assert.deepEqual(at.steps, ["found-done"]);
  });

test("a first call waits only while the system is still moving", async () => {
  for (const isMoving of [true, false]) {
    const at = staged({ looks: ["undone"], sends: [{ kind: "done" }], effect: { isMoving: async () => isMoving } });
    const began = at.now;
    assert.equal(summaryOf(await at.apply()), "all-written");
    assert.equal(at.now > began, isMoving);
  }
});

test("a call that nothing can read back is not repeated after it got no answer", async () => {
  const at = staged({ changes: [call], looks: ["undone", "undone"], sends: [unanswered] });
  assert.match(summaryOf(await at.apply()), /^unknown: .*: no answer\. Check it/);
});

test("an interrupted call is not repeated if it may still arrive, or is forbidden by now", async () => {
  const script = { known: "intended", looks: ["undone"] } as const;
  assert.match(summaryOf(await staged({ ...script, effect: { retry: "never" } }).apply()), /^unknown: .*still come/);
  assert.match(summaryOf(await staged(script).apply(frozen)), /^failed: .*Not sent again: Changes there are frozen/);
});

test("a runner that was replaced does not look an interrupted call up", async () => {
  const at = staged({ known: "intended" });
  takeOver(at);
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
});

test("a runner that was replaced during the look does not fail the request", async () => {
  const at = staged({ looks: [meanwhile(takeOver, "other")] });
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
});

test("a runner whose lease ended during the look sends nothing", async () => {
  const at = staged({ looks: [meanwhile(endLease, "undone")] });
  assert.match(summaryOf(await at.apply()), /^lost: The lease of r1 .* expired/);
});

test("a runner that is replaced just before it records its intent sends nothing", async () => {
  const at = staged({ looks: ["undone"] });
  at.afterCommit = () => takeOver(at);
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
  assert.deepEqual(at.steps, []);
});

test("a halt after the intent is recorded stops the call", async () => {
  const at = staged({ looks: ["undone"] });
  at.afterCommit = () => at.steps.includes("intended") && halt(at);
  assert.match(summaryOf(await at.apply()), /^failed: .*Not sent: .*halted/);
});

test("a call that could outlast the lease is not sent", async () => {
  const at = staged({ looks: ["undone"] });
  at.afterCommit = () => {
    if (at.steps.includes("intended")) at.now = at.leaseUntil - 1;
  };
  assert.equal(summaryOf(await at.apply()), "lost: the lease ran out before the call was sent");
  assert.deepEqual(at.steps, ["not-started"]);
});

/** Reads the result back, and gives up after one look. */
function watch(at: Stage) {
  const late = new AbortController();
  const deps = { ...at.acting.deps, clock: { now: () => at.now, wait: async () => late.abort() } };
  const execution = { ...at.acting, deps };
  return watchEffect(execution, at.stored, { kind: "effect", change: 0 }, { signal: late.signal, progress() {} });
}

for (const [state, kind] of [
  ["done", "reached"],
  ["stays", "reached"],
  [{ stays: "it was there before" }, "reached"],
  ["undone", "aborted"],
  ["other", "aborted"],
] as const)
  test(`a goal is ${kind} if the system says ${JSON.stringify(state)}`, async () => {
    assert.equal((await watch(staged({ looks: [state] }))).kind, kind);
  });

test("an effect that can be followed is judged by its end, not by its start", async () => {
  const failed = { kind: "failed", message: "The run failed." } as const;
  assert.deepEqual(await watch(staged({ looks: ["done"], effect: { follow: async () => failed } })), failed);
});

test("a call that nothing can read back is confirmed only by its recorded answer", async () => {
  assert.equal((await watch(staged({ changes: [call], known: "written" }))).kind, "reached");
  const unconfirmed = { kind: "aborted", message: "no answer was recorded" };
  assert.deepEqual(await watch(staged({ changes: [call], known: "found-done" })), unconfirmed);
});

test("a recorded answer confirms its call, also if the system has become another server since", async () => {
  const repointed = { ...call, identity: "https://earlier.example" };
  assert.equal((await watch(staged({ changes: [repointed], known: "written" }))).kind, "reached");
});

test("a goal that names a change of another kind is a fault", async () => {
  await assert.rejects(watch(staged({ changes: [update] })), /change 0 of \S+ is in no outside system/);
});

test("a system that is no longer configured fails a first call, and leaves an interrupted one unknown", async () => {
  const deps = { effects: { get: () => null } };
  assert.match(summaryOf(await staged({ deps }).apply()), /^failed: /);
  assert.match(summaryOf(await staged({ deps, known: "intended" }).apply()), /^unknown: /);
});

test("an interrupted call that finds another state fails, unless it may have done a part of its work", async () => {
  const script = { known: "intended", looks: ["other"] } as const;
  assert.match(summaryOf(await staged(script).apply()), /^failed: .*changed since it was looked at/);
  const partial = staged({ ...script, effect: { mayBePartial: true } });
  assert.match(summaryOf(await partial.apply()), /^unknown: .*neither as before nor as approved/);
});

test("the last check of an effect refuses once its call could outlast the lease", async () => {
  const send: Effect["send"] = async (_deadlineMs, _now, check) => {
    at.now = at.leaseUntil - 1;
    const refusal = await check();
    return refusal === null ? { kind: "done" } : { kind: "refused", refusal };
  };
  const at = staged({ looks: ["undone"], effect: { send } });
  assert.match(summaryOf(await at.apply()), /^failed: .*The checks before it took too long/);
});

test("a runner that is replaced during a call without an answer does not look it up", async () => {
  const at = staged({ looks: ["undone"], sends: [meanwhile(takeOver, unanswered)] });
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
});

test("a change is not confirmed if its system is no longer configured", async () => {
  assert.equal((await watch(staged({ deps: { effects: { get: () => null } } }))).kind, "aborted");
});

test("a halt during the look fails the request, with no intent recorded", async () => {
  const at = staged({ looks: [meanwhile(halt, "undone")] });
  assert.match(summaryOf(await at.apply()), /^failed: Halted before the next change/);
  assert.deepEqual(at.steps, []);
});
