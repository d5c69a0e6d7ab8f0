// Tests the steps that a run's message shows as the run goes on.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Step } from "../../../src/core/records/planned-runbook.ts";
import type { Run } from "../../../src/core/records/run.ts";
import { runMessage } from "../../../src/features/runbooks/model/run-message.ts";
import { applyStepResult, moveToStep } from "../../../src/features/runbooks/state-machine.ts";

const step = (name: string, role = "step") => ({ name, role, says: name, onFailure: "stop", work: {} }) as Step;
const procedure = { steps: [step("a"), step("b"), step("c"), step("clean", "finally")], objectives: {} };
const queued = {
  id: "r-0000001",
  title: "Run",
  requester: { name: "Ana" },
  state: "queued",
  startedAt: 0,
  backAt: null,
  total: 3,
  turn: { name: "", role: "step", says: "" },
  trouble: null,
  restoredTo: null,
  standing: [],
  recent: [],
  failed: [],
} as unknown as Run;

const after = (run: Run, outcome: "done" | "failed"): Run =>
  applyStepResult(procedure, run, { ...run.turn, outcome }, 0);

function stepsOf(run: Run): string {
  const steps = runMessage(run).parts.flatMap((part) => (part.kind === "steps" ? part.steps : []));
  return steps.map(({ label, status }) => `${label} ${status}`).join(", ");
}

test("steps that are still to come wait, and after a failure they are skipped", () => {
  const first = moveToStep(procedure, queued, 0, 0);
  const second = after(first, "done");
  const failed = after(second, "failed");
  assert.deepEqual([queued, first, second, failed, after(failed, "done")].map(stepsOf), [
    "",
    "a running, b pending, c pending",
    "a done, b running, c pending",
    "a done, b failed, finally clean running, c skipped",
    "a done, b failed, finally clean done, c skipped",
  ]);
  assert.equal(
    stepsOf(after(after(after(second, "done"), "done"), "done")),
    "a done, b done, c done, finally clean done",
  );
});
