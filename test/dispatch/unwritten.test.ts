// Tests that a request that wrote nothing offers no undo, and says once why it failed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { halt } from "../../src/commands/emergencies/halt.ts";
import type { Request, StepRecord } from "../../src/core/records/request.ts";
import { requestCard, resultMessage } from "../../src/dispatch/render/card.ts";
import { undoCommand } from "../../src/dispatch/request/messages.ts";
import { pending } from "../approvals/fixtures.ts";
import { makePlan } from "../approvals/make.ts";

const reason = "The limit is above the contract's.";
const deps = { verbs: new Map([[halt.name, halt]]) };

function render(state: Request["state"], stepStates: readonly StepRecord["state"][]): readonly string[] {
  const steps = stepStates.map((stepState, index) => ({
    index,
    object: `quota-${index}`,
    state: stepState,
    says: stepState === "written" ? "Done." : reason,
    resourceVersion: null,
    auditId: null,
  }));
  const undo = { kind: "command", says: "set it back", invocation: { verb: halt.name, args: {} } };
  const request = {
    ...pending(),
    state,
    says: `Stopped at quota: ${reason}`,
    plan: { ...makePlan("Set two quotas", 2), undo },
    execution: { runner: "r", fence: 1, leaseUntil: 0, startedAt: 0, steps },
  };
  const command = undoCommand(deps, request);
  const facts = { request, approvalStatus: null, progress: null, undoCommand: command, isMatched: () => false };
  return [requestCard(facts), resultMessage(request, command)].map(({ parts }) => JSON.stringify(parts));
}

test("neither the card nor the notice offers an undo if nothing was written", () => {
  for (const steps of [[], ["refused"], ["refused", "not-started"]] as const)
    for (const text of render("failed", steps)) assert.doesNotMatch(text, /Plan the undo|Undo: /);
});

test("both offer it if a write was made, or may have been", () => {
  const ends = [
    render("failed", ["written", "refused"]),
    render("failed", ["changed"]),
    render("failed", ["intended"]),
    render("unknown", ["unknown"]),
  ];
  for (const text of ends.flat()) assert.match(text, /Plan the undo/);
});

test("both give the reason of a failure once", () => {
  for (const text of [...render("failed", ["refused"]), ...render("failed", ["written", "refused"])])
    assert.equal(text.split(reason).length - 1, 1, text);
});
