// Plans a Job from a CronJob, as `kubectl create job --from` does.
// Source: kubectl pkg/cmd/create/create_job.go.

import { listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Draft } from "../../core/records/plan.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { buildCreation, type Origin, runsWithinMs } from "../../kubernetes/live/one-off-object.ts";
import { draft, formatObjectInProse } from "./change.ts";

export function jobDraft(cronJob: Origin, commandContext: CommandContext): Draft {
  const { ref, object } = cronJob;
  const template = mapAt(object, "spec", "jobTemplate");
  const labels = mapAt(template, "metadata", "labels");
  const metadata = {
    ...(Object.keys(labels).length === 0 ? {} : { labels }),
    annotations: { ...mapAt(template, "metadata", "annotations"), "cronjob.kubernetes.io/instantiate": "manual" },
    ownerReferences: [{ apiVersion: "batch/v1", kind: "CronJob", name: ref.name, uid: ref.uid, controller: true }],
  };
  const change = buildCreation(cronJob, { metadata, spec: mapAt(template, "spec") }, commandContext);
  const deadline = numberAt(template, 0, "spec", "activeDeadlineSeconds");
  const running = listAt(object, "status", "active").map((job) => textAt(job, "name"));
  return draft({
    title: `Run CronJob ${formatObjectInProse(ref)} once, as Job ${change.object.name}`,
    changes: [change],
    goals: [{ kind: "complete", object: change.object }],
    undo: {
      kind: "none",
      because: `not possible, what a Job did can't be taken back. To stop the job: \`/ops delete ${fullName(change.object)}\``,
    },
    notes:
      running.length === 0
        ? []
        : [`It runs beside ${running.join(", ")}: the concurrency policy does not hold for jobs that are run by hand.`],
    verifyWithinMs: deadline > 0 ? (deadline + 60) * 1_000 : runsWithinMs,
  });
}
