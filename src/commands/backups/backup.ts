// `backup`: starts one backup the way its schedule would, and watches it until it ends.

import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { jobDraft } from "../../changes/drafts/job-from.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { target } from "../../core/verbs/params.ts";
import { checkNotHeld } from "../../features/quality/model/holds.ts";
import { postgresBackup } from "../../kubernetes/backups/cloudnative-pg.ts";
import { backupLabel, sourceKinds, systemLabel } from "../../kubernetes/backups/system.ts";
import { veleroBackup } from "../../kubernetes/backups/velero.ts";
import { buildCreation, type Origin, readOrigin, runsWithinMs } from "../../kubernetes/live/one-off-object.ts";

/** Kubernetes' role `view` covers no custom resources, so watching one needs rights too. */
const createAndWatch = ["create", "get", "list", "watch"];

export const backup = defineChange({
  name: "backup",
  intent: "run",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [
    { group: "batch", resource: "jobs", verbs: ["create"] },
    { group: "velero.io", resource: "backups", verbs: createAndWatch },
    { group: "postgresql.cnpg.io", resource: "backups", verbs: createAndWatch },
  ],
  summary: "Back up a system now",
  examples: ["backup warehouse-backup", "backup data/cronjob/warehouse-backup because the schema changes tonight"],
  params: {
    target: target({
      kinds: sourceKinds,
      scope: "object",
      summary: "a backup CronJob, a Velero Schedule, or a CloudNativePG Cluster or ScheduledBackup",
    }),
  },
  needs: ["clusters"],
  observe: ({ clusters }, { target }) => readOrigin(clusters, target, target.kind.group === "batch" ? "Job" : "Backup"),
  decide: (origin, _args, commandContext) =>
    origin.makes.kind === "Job" ? draftJobBackup(origin, commandContext) : draftOperatorBackup(origin, commandContext),
});

function draftJobBackup(origin: Origin, commandContext: CommandContext): Draft | Refusal {
  if (systemLabel(origin) === "")
    return refuse(
      "bad-argument",
      `${fullName(origin.ref)} is not a backup: it has no label ${backupLabel}.`,
      `To start it anyway: \`/ops run ${typedName(origin.ref)}\`. List of backups: \`/ops backups\``,
    );
  return checkNotHeld(origin, commandContext) ?? jobDraft(origin, commandContext);
}

function draftOperatorBackup(origin: Origin, commandContext: CommandContext): Draft | Refusal {
  const content = origin.makes.group === "velero.io" ? veleroBackup(origin) : postgresBackup(origin);
  if (isRefusal(content)) return content;
  const change = buildCreation(origin, content, commandContext);
  return draft({
    title: `Back up ${formatObjectInProse(origin.ref)}, as Backup ${change.object.name}`,
    changes: [change],
    goals: [{ kind: "complete", object: change.object }],
    undo: { kind: "none", because: "not possible. The backup stays until it expires or is deleted." },
    verifyWithinMs: runsWithinMs,
  });
}
