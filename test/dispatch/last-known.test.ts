// Tests which requests go on with the last known facts about people.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Request } from "../../src/core/records/request.ts";
import { executorFor } from "../../src/dispatch/decide/last-known.ts";
import { approved } from "../approvals/fixtures.ts";

const usual = { lastKnown: {} } as Parameters<typeof executorFor>[0];
const request = approved();
const planFor = (...kinds: string[]) => ({ ...request.plan, goals: kinds.map((kind) => ({ kind })) });

test("only work that was approved before, or that only watches, goes by the last known facts", () => {
  for (const [what, changed, goesOn] of [
    ["an automatic undo", { requirement: null, undoes: {} }, true],
    ["a return", { requirement: null, plan: { ...request.plan, returns: {} } }, true],
    ["an undo that needs votes", { undoes: {} }, false],
    ["a new change that needs no votes", { requirement: null }, false],
    ["a rollout that is watched", { state: "verifying", plan: planFor("rollout") }, true],
    ["a rollout that has not started", { plan: planFor("rollout") }, false],
    ["a goal that may still write", { state: "verifying", plan: planFor("rollout", "commit") }, false],
  ] as const)
    assert.equal(executorFor(usual, { ...request, ...changed } as Request) === usual.lastKnown, goesOn, what);
});
