// Lists the verbs for runbooks, their runs, and schedules.
import { confirmStep } from "./confirm.ts";
import { reschedule } from "./reschedule.ts";
import { runRunbook } from "./run-runbook.ts";
import { listRunbooks } from "./runbooks.ts";
import { listRuns } from "./runs.ts";
import { schedule } from "./schedule.ts";
import { listSchedules } from "./schedules.ts";
import { stopRunVerb } from "./stop-run.ts";
import { unschedule } from "./unschedule.ts";

export const runbookVerbs = {
  title: "Runbooks and schedules",
  verbs: [
    listRunbooks,
    runRunbook,
    listRuns,
    confirmStep,
    stopRunVerb,
    listSchedules,
    schedule,
    reschedule,
    unschedule,
  ],
} as const;
