// Tests which messages to approvers a vote schedules.
import assert from "node:assert/strict";
import { test } from "node:test";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { ann, ballot, both, context, pending } from "./fixtures.ts";
import { makeRequirement, ok } from "./make.ts";

const jobsAfterVote = (request) =>
  ok(step(request, ballot(request, ann), context())).effects.flatMap(({ kind, job }) =>
    kind === "schedule" ? job : [],
  );

test("a vote calls further approvers only if it opens the next stage", () => {
  assert.deepEqual(jobsAfterVote(pending(makeRequirement({ ...both.need, kind: "stages" }))), ["remind"]);
  assert.deepEqual(jobsAfterVote(pending(both)), []);
});

test("a vote updates the direct messages of the people who were asked", () => {
  assert.deepEqual(jobsAfterVote({ ...pending(), asked: { rung: 1, userIds: ["ann", "ben"] } }), ["digest"]);
});
