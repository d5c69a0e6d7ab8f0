// `validate`: runs a dataset's validation now, as its schedule would. It succeeds only if the result passes.

import { formatObjectInProse } from "../../changes/drafts/change.ts";
import { jobDraft } from "../../changes/drafts/job-from.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { datasetTarget, resultFormat } from "../../features/quality/model/dataset.ts";
import { checkNotHeld } from "../../features/quality/model/holds.ts";
import { buildCreation, readOrigin } from "../../kubernetes/live/one-off-object.ts";

export const validate = defineChange({
  name: "validate",
  intent: "run",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [{ group: "batch", resource: "jobs", verbs: ["create"] }],
  summary: "Validate a dataset now",
  examples: ["validate orders", "validate reporting/orders because the load ran again"],
  params: { target: datasetTarget },
  needs: ["clusters", "datasets"],
  async observe({ clusters, datasets }, { target }, commandContext) {
    const origin = await readOrigin(clusters, target, "Job");
    if (isRefusal(origin)) return origin;
    const format = resultFormat(origin);
    if (isRefusal(format)) return format;
    const job = buildCreation(origin, { metadata: {}, spec: {} }, commandContext).object.name;
    return checkNotHeld(origin, commandContext) ?? (await datasets.checkReadable(origin.ref, job)) ?? origin;
  },
  decide(origin, _args, commandContext) {
    const draft = jobDraft(origin, commandContext);
    const jobs = objectChanges(draft.changes).map(({ object }) => object);
    return {
      ...draft,
      title: `Validate ${formatObjectInProse(origin.ref)}, as Job ${jobs[0]?.name}`,
      goals: jobs.map((object) => ({ kind: "complete", object, validates: origin.ref.name })),
      notes: [...draft.notes, "The dataset's gate is closed until this Job has passed."],
    };
  },
});
