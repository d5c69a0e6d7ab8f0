// Tests which open requests of a restored backup end, and in which state.
import assert from "node:assert/strict";
import { test } from "node:test";
import { endAfterRestore } from "../../src/approvals/lifecycle/restored.ts";
import { mayAskAgain } from "../../src/dispatch/restore/requests.ts";
import { both } from "../approvals/fixtures.ts";
import { manualClock, sampleRequest } from "../store/samples.ts";

const now = manualClock().now();
const { plan } = sampleRequest();

test("after a restore, a read has failed, a written change is unconfirmed, and any other may have run", () => {
  const execution = { runner: "r0", fence: 1, leaseUntil: now, startedAt: now, steps: [] };
  const read = { kind: "effect", effect: "sql", on: "shop", database: {}, input: { kind: "read" } };
  for (const [state, changes, expected, says] of [
    ["verifying", [read], "failed", /^The read does not run, .* Nothing was changed\.$/],
    ["verifying", plan.changes, "unconfirmed", /^It was written, and is no longer watched/],
    ["verifying", [{ kind: "commit", delivery: "pullRequest" }], "unknown", /It may have run/],
    ["executing", plan.changes, "unknown", /It may have run/],
  ]) {
    const { request } = endAfterRestore(sampleRequest({ state, execution, plan: { ...plan, changes } }), now);
    assert.equal(request.state, expected);
    assert.match(request.says, says);
  }
});

test("the return of a timed change is not offered for approval again after a restore", () => {
  const waiting = sampleRequest({ state: "pending", requirement: both });
  const returns = { request: "r-2222222", approval: null, hasNewRisks: false, leftAlone: [] };
  assert.equal(mayAskAgain(waiting, now), true);
  assert.equal(mayAskAgain({ ...waiting, plan: { ...plan, returns } }, now), false);
});
