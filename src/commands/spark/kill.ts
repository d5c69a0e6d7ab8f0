// `spark kill`: deletes an unfinished Spark application with its pods, or the unfinished runs of a schedule.

import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { textAt } from "../../core/json/json.ts";
import { pathOf, typedName } from "../../core/kube/kube.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";
import { isSchedule } from "../../kubernetes/spark/application.ts";
import { hasEnded } from "../../kubernetes/spark/state.ts";
import { asDelete, lostWorkNote, ownerRisks, sparkAppAccess, statusHint } from "./applications/plan.ts";
import { readRuns, sparkTarget } from "./applications/read.ts";

export const sparkKill = defineChange({
  name: "spark kill",
  intent: "delete",
  alsoDecidedAs: ["delete"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  // Recovery needs `patch` to bump the object's version.
  access: [sparkAppAccess("delete", "patch")],
  summary: "Stop a Spark application and delete it",
  examples: ["spark kill clickstream", "spark kill data/daily-revenue because it reads the wrong day"],
  params: { target: sparkTarget },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readRuns(clusters, args.target),
  decide({ object, ref, runs }, _args, { approved }) {
    const target = typedName(ref);
    // A run that the schedule started after the approval must not be killed.
    const isApproved = (run: Live) =>
      approved === undefined || objectChanges(approved).some((change) => change.object.uid === run.ref.uid);
    const active = runs.filter(
      (run) => isApproved(run) && !hasEnded(run.object) && textAt(run.object, "metadata", "deletionTimestamp") === "",
    );
    if (active.length === 0)
      return refuse("already-so", `${target} has no run to kill: it has ended, or is being deleted.`, statusHint(ref));
    const next = isSchedule(object)
      ? `The schedule goes on. To stop it: \`/ops spark suspend ${target}\``
      : `The application and its log are deleted. To keep the application: \`/ops spark suspend ${target}\``;
    return draft({
      title: isSchedule(object)
        ? `Kill ${active.length === 1 ? "the current run" : `${active.length} runs`} of Spark schedule ${formatObjectInProse(ref)}`
        : `Kill Spark application ${formatObjectInProse(ref)}`,
      changes: active.map(planDeletion),
      goals: active.map((run) => ({ kind: "gone", object: run.ref })),
      undo: { kind: "none", because: "a killed run can't go on. Start a new one from its manifest or schedule." },
      risks: active.flatMap(ownerRisks),
      notes: [lostWorkNote, next],
      alsoDecidedAs: active.map((run) => asDelete(run.ref)),
    });
  },
});

function planDeletion({ ref, object }: Live): ObjectChange {
  return {
    kind: "object",
    object: ref,
    operation: "delete",
    before: normalizeObject(object),
    call: {
      method: "DELETE",
      path: pathOf(ref),
      query: {},
      contentType: "application/json",
      guard: "delete-preconditions",
      // With foreground deletion, the application is gone only when its driver is.
      body: { apiVersion: "v1", kind: "DeleteOptions", propagationPolicy: "Foreground" },
    },
  };
}
