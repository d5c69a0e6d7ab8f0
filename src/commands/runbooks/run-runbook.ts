// `run NAME key=value`: starts a runbook, with one approval for all its steps.

import { draft } from "../../changes/drafts/change.ts";
import { runRunbookVerb } from "../../core/records/run.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isRefusal } from "../../core/refusal.ts";
import { findTypedSecrets } from "../../core/secrets/typed-secrets.ts";
import { dayMs } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { optionalRest, word } from "../../core/verbs/params.ts";
import { checkNoScopeFlags, chosenRunbook, findRunbook, parsePairs } from "../../features/runbooks/model/args.ts";
import type { RunbookDryRun } from "../../features/runbooks/model/port.ts";
import { parameterField, reasonField } from "./parameter-fields.ts";

/** How long the request watches the run. The run has its own deadlines, and goes on after that. */
const watchTimeoutMs = 7 * dayMs;

export const runRunbook = defineChange({
  name: runRunbookVerb,
  intent: "run runbook",
  usableBy: ["agents", "schedules"],
  stops: false,
  schema: 1,
  summary: "Start a runbook",
  examples: ["run runbook nightly-pipeline", "run nightly-pipeline workers=4 because last night's load failed"],
  params: {
    runbook: word({ usage: "NAME", summary: "the runbook" }),
    values: {
      ...optionalRest({ usage: "KEY=VALUE…", summary: "its parameters; a form asks for those that are missing" }),
      hide: (text) => (findTypedSecrets(text).length === 0 ? text : "[redacted: credentials]"),
    },
  },
  needs: ["runbookService"],
  settle: (typed, scopeFlags) => checkNoScopeFlags(scopeFlags) ?? typed,
  observe: async ({ runbookService }, args, commandContext): Promise<RunbookDryRun | Refusal> => {
    const chosen = chosenRunbook(runbookService.runbooks(), args);
    return isRefusal(chosen) ? chosen : runbookService.dryRunSteps(chosen.runbook, chosen.values, commandContext);
  },
  decide: ({ change, risks }) =>
    draft({
      title: `Run “${change.title}”`,
      changes: [change],
      goals: [{ kind: "procedure" }],
      undo: {
        kind: "none",
        because: change.steps.some(({ role }) => role !== "step")
          ? "only as listed in the steps."
          : "the runbook names none.",
      },
      risks,
      verifyWithinMs: watchTimeoutMs,
      // Values have many spellings and defaults, so rules see them only in the steps, where they are filled in.
      decidedAs: { verb: "run runbook", args: { runbook: change.runbook?.name ?? "" } },
    }),
  form: async ({ runbookService }, args, { reason }) => {
    const runbook = findRunbook(runbookService.runbooks(), args.runbook);
    if (isRefusal(runbook)) return runbook;
    const givenValues = parsePairs(args.values ?? "", runbook);
    if (isRefusal(givenValues)) return givenValues;
    const fields = [
      ...runbook.parameters.map((parameter) => parameterField(parameter, givenValues.get(parameter.name))),
      reasonField(reason),
    ];
    return { title: "Start a runbook", intro: runbook.title, text: `run runbook ${runbook.name}`, fields };
  },
});
