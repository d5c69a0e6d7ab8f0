// Sentences for the audit events of runbook runs and schedules.
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { recordedMessage, say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

const formatRun = (details: JsonObject): string => `run ${textAt(details, "run")}`;
const formatStep = (details: JsonObject): string => `step “${textAt(details, "step")}” of ${formatRun(details)}`;

export const runSentences = {
  "run.started": {
    did: ({ details }) => [
      `${formatRun(details)} started as the account ${textAt(details, "account")}: ${textAt(details, "title")}`,
    ],
    not: "a run did not start",
  },
  "run.step": {
    did: ({ details }) => [`${formatStep(details)} is done: ${recordedMessage(details)}`],
    not: ({ details }) => [`${formatStep(details)} failed: ${recordedMessage(details)}`],
  },
  "run.confirmed": {
    did: (record, names) => say`${names.actor(record)} confirmed ${formatStep(record.details)}`,
    not: "a step was not confirmed",
  },
  "run.stopped": {
    did: (record, names) => say`${names.actor(record)} stopped ${formatRun(record.details)}`,
    not: "a run was not stopped",
  },
  "run.ended": {
    did: ({ details }) => [`${formatRun(details)} ended: ${recordedMessage(details)}`],
    not: ({ details }) => [`${formatRun(details)} did not succeed: ${recordedMessage(details)}`],
  },
  "schedule.skipped": {
    did: ({ details }) => [`the schedule skipped a time: ${recordedMessage(details)}`],
    not: "the schedule did not act",
  },
  "schedule.ended": {
    did: ({ details }) => [`the schedule ended: ${recordedMessage(details)}`],
    not: "the schedule did not end",
  },
} as const satisfies Record<string, SentenceTemplate>;
