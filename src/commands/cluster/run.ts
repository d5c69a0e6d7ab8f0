// `run`: starts a Job from a CronJob at once.

import { jobDraft } from "../../changes/drafts/job-from.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { target } from "../../core/verbs/params.ts";
import { checkNotHeld } from "../../features/quality/model/holds.ts";
import { readOrigin } from "../../kubernetes/live/one-off-object.ts";

export const run = defineChange({
  name: "run",
  intent: "run",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [{ group: "batch", resource: "jobs", verbs: ["create"] }],
  summary: "Run a CronJob now, or start a runbook",
  examples: ["run cronjob/nightly-load", "run data/cronjob/nightly-load because last night's run failed"],
  params: { target: target({ kinds: ["cronjobs.batch"], scope: "object", summary: "the CronJob" }) },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readOrigin(clusters, args.target, "Job"),
  decide: (origin, _args, commandContext) => checkNotHeld(origin, commandContext) ?? jobDraft(origin, commandContext),
});
