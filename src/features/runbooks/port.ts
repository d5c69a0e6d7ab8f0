// Implements the port through which verbs dry-run, list, confirm and stop runbooks, runs and schedules.

import type { Tx } from "../../core/ports/store.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { confirmRun, stopRun, unschedule } from "./control.ts";
import { dryRunCommands, dryRunRunbook, dryRunSchedule } from "./dry-run.ts";
import type { RunbookService } from "./model/port.ts";
import { visibleResults } from "./output.ts";
import type { Planner } from "./plan-step.ts";

export function runbooksPort(planner: Planner): RunbookService {
  const { deps } = planner;
  return {
    runbooks: () => deps.inForce().runbooks,
    calendars: () => deps.policy().calendars ?? [],
    dryRunSteps: (runbook, values, commandContext) => dryRunRunbook(planner, { runbook, values }, commandContext),
    dryRunCommands: (title, steps, commandContext) => dryRunCommands(planner, { title, steps }, commandContext),
    dryRunSchedule: (repeat, commandContext) => dryRunSchedule(planner, repeat, commandContext),
    runs: deps.store.runs,
    results: (run, commandContext) => visibleResults(deps, run, commandContext),
    schedules: deps.store.schedules,
    confirm: (id, by, step) => controlRun(deps, (tx) => confirmRun(deps, tx, { id, by, step })),
    stop: (id, by) => controlRun(deps, (tx) => stopRun(deps, tx, { id, by })),
    unschedule: (id, by) => controlRun(deps, (tx) => unschedule(deps, tx, { id, by })),
  };
}

async function controlRun<T>(deps: Deps, work: (tx: Tx) => Promise<T>): Promise<T | Refusal> {
  const result = deps.checkAuditWritable() ?? (await deps.store.transact(work));
  deps.nudge();
  return result;
}
