// Audit events of runbook runs and schedules. Each names the request in which the runbook was approved.
import { botEvent, count, type EventKind, oneOf, personEvent, sampleTime, says, text } from "./event-kind.ts";

const run = text("The run's id.");
const step = text("The step's name.");
const sample = { run: "r-4k7m2qx" };

export const runEvents = {
  "run.started": {
    details: {
      run,
      title: text("What it does."),
      account: text("The account that clusters see."),
      values: { type: "object", description: "Its parameters." },
      runbook: text("The runbook's name; absent of a single command on a schedule."),
      version: text("The runbook's version."),
      content: text("The runbook's digest."),
    },
    required: ["run", "title", "account"],
    success: botEvent({ code: "run.started", details: { ...sample, title: "Restore orders-db", account: "runbooks" } }),
    failure: "run.ended",
  },
  "run.step": {
    details: { run, step, says, change: text("The request that made its change.") },
    required: ["run", "step"],
    success: botEvent({ code: "run.step", details: { ...sample, step: "check", says: "1,204 orders." } }),
    failure: botEvent({
      code: "run.step",
      outcome: "failed",
      details: { ...sample, step: "look", says: "Nobody confirmed within 1h." },
    }),
  },
  "run.confirmed": {
    details: { run, step, says },
    required: ["run", "step"],
    success: personEvent({ code: "run.confirmed", details: { ...sample, step: "look", says: "Is the data right?" } }),
    failure: "request.refused",
  },
  "run.stopped": {
    details: { run },
    required: ["run"],
    success: personEvent({ code: "run.stopped", details: sample }),
    failure: "request.refused",
  },
  "run.ended": {
    details: { run, state: oneOf(["done", "failed", "stopped"], "How it ended."), says },
    required: ["run", "state"],
    success: botEvent({ code: "run.ended", details: { ...sample, state: "done", says: "All steps are done, in 4m." } }),
    failure: botEvent({
      code: "run.ended",
      outcome: "failed",
      details: { ...sample, state: "stopped", says: "Ana stopped it. Nothing is left to undo." },
    }),
  },
  "schedule.skipped": {
    details: { due: count("When it was due, in ms since 1970."), says },
    required: ["due"],
    success: botEvent({ code: "schedule.skipped", details: { due: sampleTime, says: "All changes are halted." } }),
    failure: "run.ended",
  },
  "schedule.ended": {
    details: { says },
    required: [],
    success: botEvent({ code: "schedule.ended", details: { says: "Its end date has come." } }),
    failure: "request.refused",
  },
} as const satisfies Record<string, EventKind>;
