// `spark suspend`: deletes a Spark application's pods until it is resumed, or stops a schedule from starting runs.

import { draft, formatObjectInProse, guardedMergePatch } from "../../changes/drafts/change.ts";
import { typedName } from "../../core/kube/kube.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { isSchedule, isSuspended } from "../../kubernetes/spark/application.ts";
import { appState, hasEnded } from "../../kubernetes/spark/state.ts";
import {
  asApply,
  asDelete,
  lostWorkNote,
  ownerRisks,
  runGoal,
  sparkPatchAccess,
  statusHint,
  unacknowledgedNote,
} from "./applications/plan.ts";
import { sparkTarget } from "./applications/read.ts";

export const sparkSuspend = defineChange({
  name: "spark suspend",
  intent: "pause",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  access: sparkPatchAccess,
  summary: "Stop a Spark application or schedule until it is resumed",
  examples: ["spark suspend daily-revenue", "spark suspend data/clickstream because the warehouse is down"],
  params: { target: sparkTarget },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readLive(clusters, args.target),
  decide(live) {
    const { object, ref } = live;
    const target = typedName(ref);
    if (hasEnded(object))
      return refuse(
        "already-so",
        `${target} has ended as ${appState(object)}, so there is nothing to suspend.`,
        statusHint(ref),
      );
    if (isSuspended(object))
      return refuse("already-so", `${target} is already suspended.`, `To go on: \`/ops spark resume ${target}\``);
    const shared = { changes: [guardedMergePatch(live, { spec: { suspend: true } }, [])], risks: ownerRisks(live) };
    const invocation = { verb: "spark resume", args: { target } };
    if (isSchedule(object))
      return draft({
        ...shared,
        title: `Suspend Spark schedule ${formatObjectInProse(ref)}`,
        goals: [{ kind: "present", object: ref }],
        undo: { kind: "command", invocation, says: "Resume the schedule" },
        notes: [`A run that has started goes on. To stop it: \`/ops spark kill ${target}\``, unacknowledgedNote],
        alsoDecidedAs: asApply(ref),
      });
    return draft({
      ...shared,
      title: `Suspend Spark application ${formatObjectInProse(ref)}`,
      goals: [runGoal(ref, { until: "suspended" })],
      undo: { kind: "command", invocation, says: "Start it again from the beginning" },
      notes: [lostWorkNote],
      alsoDecidedAs: [asApply(ref), asDelete(ref)],
    });
  },
});
