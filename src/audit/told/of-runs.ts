// Sentences for the audit events of runbook runs and schedules.
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { saidIn, say } from "./say.ts";
import type { Telling } from "./telling.ts";

const run = (details: JsonObject): string => `run ${textAt(details, "run")}`;
const step = (details: JsonObject): string => `step “${textAt(details, "step")}” of ${run(details)}`;

export const runTellings = {
  "run.started": {
    did: ({ details }) => [
      `${run(details)} started as the account ${textAt(details, "account")}: ${textAt(details, "title")}`,
    ],
    not: "a run did not start",
  },
  "run.step": {
    did: ({ details }) => [`${step(details)} is done: ${saidIn(details)}`],
    not: ({ details }) => [`${step(details)} failed: ${saidIn(details)}`],
  },
  "run.confirmed": {
    did: (record, names) => say`${names.actor(record)} confirmed ${step(record.details)}`,
    not: "a step was not confirmed",
  },
  "run.stopped": {
    did: (record, names) => say`${names.actor(record)} stopped ${run(record.details)}`,
    not: "a run was not stopped",
  },
  "run.ended": {
    did: ({ details }) => [`${run(details)} ended: ${saidIn(details)}`],
    not: ({ details }) => [`${run(details)} did not succeed: ${saidIn(details)}`],
  },
  "schedule.skipped": {
    did: ({ details }) => [`the schedule skipped a time: ${saidIn(details)}`],
    not: "the schedule did not act",
  },
  "schedule.ended": {
    did: ({ details }) => [`the schedule ended: ${saidIn(details)}`],
    not: "the schedule did not end",
  },
} as const satisfies Record<string, Telling>;
