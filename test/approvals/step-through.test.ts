// Tests several events that are applied to a request as one step.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { LifecycleEvent } from "../../src/approvals/lifecycle/events.ts";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { applyEvents } from "../../src/approvals/lifecycle/step-through.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { codes, context, executing, held, written } from "./fixtures.ts";

const lastWrite: readonly [LifecycleEvent, ...LifecycleEvent[]] = [
  { kind: "step-recorded", ...held, step: written },
  { kind: "written-all", ...held },
  { kind: "heartbeat", ...held, leaseMs: 30_000 },
];

function through(now: number) {
  const stepped = applyEvents(step, executing(), lastWrite, { ...context(), now });
  assert.ok(!isRefusal(stepped));
  return stepped;
}

test("they make one revision and one card, and keep every audit record", () => {
  const { now } = context();
  const { request, effects } = through(now);
  assert.deepEqual(
    [request.state, request.revision, request.execution?.leaseUntil],
    ["verifying", executing().revision + 1, now + 30_000],
  );
  assert.deepEqual(codes(effects), ["write.done"]);
  assert.equal(effects.filter(({ kind }) => kind === "card").length, 1);
});

test("a write is recorded although its lease has expired, and that lease is not renewed", () => {
  const leaseUntil = executing().execution?.leaseUntil ?? 0;
  const { request, effects } = through(leaseUntil + 1);
  assert.deepEqual([codes(effects), request.execution?.leaseUntil], [["write.done"], leaseUntil]);
});

test("a refusal of the first event refuses all", () => {
  const stale = { kind: "step-recorded", ...held, fence: 0, step: written } as const;
  assert.ok(isRefusal(applyEvents(step, executing(), [stale, ...lastWrite], context())));
});
