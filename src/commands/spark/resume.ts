// `spark resume`: starts a new run of a suspended Spark application, or lets a schedule start runs again.

import { draft, formatObjectInProse, guardedMergePatch, withBoundFields } from "../../changes/drafts/change.ts";
import { typedName } from "../../core/kube/kube.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { isSchedule, isSuspended } from "../../kubernetes/spark/application.ts";
import { appState, hasEnded, submissionId } from "../../kubernetes/spark/state.ts";
import { asApply, ownerRisks, runGoal, sparkPatchAccess, statusHint, unacknowledgedNote } from "./applications/plan.ts";
import { sparkTarget } from "./applications/read.ts";

export const sparkResume = defineChange({
  name: "spark resume",
  intent: "resume",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: sparkPatchAccess,
  summary: "Start a suspended Spark application or schedule again",
  examples: ["spark resume daily-revenue", "spark resume data/clickstream"],
  params: { target: sparkTarget },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readLive(clusters, args.target),
  decide(live, _args, { requestedAt }) {
    const { object, ref } = live;
    const target = typedName(ref);
    if (hasEnded(object))
      return refuse(
        "already-so",
        `${target} has ended as ${appState(object)}.`,
        `To run it again: \`/ops spark rerun ${target}\``,
      );
    if (!isSuspended(object)) return refuse("already-so", `${target} is not suspended.`, statusHint(ref));
    const shared = {
      changes: [withBoundFields(guardedMergePatch(live, { spec: { suspend: false } }, []), "spec")],
      risks: ownerRisks(live),
      undo: { kind: "command", invocation: { verb: "spark suspend", args: { target } }, says: "Suspend it again" },
      alsoDecidedAs: asApply(ref),
    } as const;
    if (isSchedule(object)) {
      const isOverdue = (momentAt(object, "status", "nextRun") ?? Infinity) <= requestedAt;
      return draft({
        ...shared,
        title: `Resume Spark schedule ${formatObjectInProse(ref)}`,
        goals: [{ kind: "present", object: ref }],
        notes: [...(isOverdue ? ["It missed a run, so the operator starts one at once."] : []), unacknowledgedNote],
      });
    }
    if (appState(object) !== "SUSPENDED")
      return refuse(
        "busy",
        `The Spark Operator has not suspended ${target} yet: it is ${appState(object)}.`,
        `If this lasts, check that the operator runs. ${statusHint(ref)}`,
      );
    return draft({
      ...shared,
      title: `Resume Spark application ${formatObjectInProse(ref)}`,
      goals: [runGoal(ref, { until: "running", from: submissionId(object) })],
      notes: ["It starts from the beginning, or from its own checkpoint if it keeps one."],
    });
  },
});
