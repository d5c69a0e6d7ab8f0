// `schedule`: repeats a command or a runbook at set times, with one approval that lasts until an end date.

import { hintOf, isRefusal, withHint } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { rest, word } from "../../core/verbs/params.ts";
import { repeatFlags } from "./schedules/flags.ts";
import { dryRunSchedule, scheduleDraft, whenParam } from "./schedules/repeat.ts";

export const schedule = defineChange({
  name: "schedule",
  intent: "other",
  usableBy: ["agents"],
  stops: false,
  schema: 1,
  summary: "Run a command or a runbook later, once or at set times",
  examples: [
    'schedule "scale search 5" weekdays at 01:30 Europe/Berlin until 06:00',
    'schedule "run nightly-pipeline" cron 0 2 * * * --ends 90d --missed catch-up',
    'schedule "restart cart" tomorrow at 22:00',
  ],
  params: {
    command: word({ usage: "COMMAND", summary: "what it does, in quotes", formSummary: "what it does" }),
    when: rest(whenParam),
    ...repeatFlags,
  },
  needs: ["runbookService"],
  settle: (typed, { cluster, namespace }) => {
    if (typed.command === undefined) return typed;
    const place = [
      ...(cluster === null ? [] : ["--cluster", cluster]),
      ...(namespace === null ? [] : ["-n", namespace]),
    ];
    return { ...typed, command: [typed.command, ...place].join(" ") };
  },
  observe: async ({ runbookService }, args, commandContext) => {
    const dryRunResult = await dryRunSchedule(runbookService, args, commandContext);
    if (!isRefusal(dryRunResult) || dryRunResult.code !== "bad-argument" || args.command.includes(" "))
      return dryRunResult;
    return withHint(["Put a command of several words in quotes.", hintOf(dryRunResult)], dryRunResult);
  },
  decide: (dryRunResult, _args, commandContext) => scheduleDraft(dryRunResult, commandContext),
});
