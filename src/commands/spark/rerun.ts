// `spark rerun`: runs a Spark application again, optionally resized, or starts a run of a schedule now.

import {
  draft,
  formatObjectInProse,
  guardedMergePatch,
  rolloutTimeoutMs,
  withBoundFields,
} from "../../changes/drafts/change.ts";
import type { Prices } from "../../core/config/prices.ts";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { apiVersionOf, labelsOf, typedName } from "../../core/kube/kube.ts";
import { type Draft, objectChanges } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { buildCreation, type Origin, readOrigin, runsWithinMs } from "../../kubernetes/live/one-off-object.ts";
import { mergedValues } from "../../kubernetes/merge-patch.ts";
import { formatExecutorCount, memoryFormula } from "../../kubernetes/spark/advice.ts";
import { isSchedule, isSuspended, runSpecOf } from "../../kubernetes/spark/application.ts";
import { runSize } from "../../kubernetes/spark/size.ts";
import { hasEnded, scheduleName, submissionId } from "../../kubernetes/spark/state.ts";
import { formatRunCost } from "./applications/cost.ts";
import {
  asApply,
  asDelete,
  lostWorkNote,
  ownerRisks,
  runGoal,
  sparkAppAccess,
  statusHint,
} from "./applications/plan.ts";
import { sparkTarget } from "./applications/read.ts";
import { resizeParams, resizePatch } from "./applications/resize.ts";

export const sparkRerun = defineChange({
  name: "spark rerun",
  intent: "run",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  access: [sparkAppAccess("create", "patch")],
  summary: "Run a Spark application again, or start a schedule's run now",
  examples: [
    "spark rerun orders-rollup",
    "spark rerun orders-rollup --executor-overhead 2g",
    "spark rerun daily-revenue",
  ],
  params: { target: sparkTarget, ...resizeParams },
  needs: ["clusters", "prices"],
  async observe({ clusters, prices }, { target }) {
    const origin = await readOrigin(clusters, target, "SparkApplication");
    return isRefusal(origin) ? origin : { origin, prices: prices(target.cluster) };
  },
  decide({ origin, prices }, args, commandContext) {
    const before = runSpecOf(origin.object);
    const patch = resizePatch(before, args);
    const after = mergedValues(before, patch);
    const { misread } = runSize(after);
    if (misread.length > 0)
      return refuse(
        "bad-argument",
        `${typedName(origin.ref)} can't run. ${misread.join(" ")}`,
        "Set it by a flag (`/ops help spark rerun`), or correct the manifest: `/ops apply`",
      );
    const run = isSchedule(origin.object)
      ? planScheduleRun(origin, after, commandContext)
      : planRerunInPlace(origin, patch, commandContext);
    if (isRefusal(run)) return run;
    const { ref, from, ...parts } = run;
    // The operator never lets such an application complete.
    const isEndless = textAt(after, "restartPolicy", "type") === "Always";
    return draft({
      ...parts,
      goals: [runGoal(ref, { until: isEndless ? "running" : "completed", from })],
      undo: {
        kind: "none",
        because: `not possible, what a run did can't be taken back. To stop the run: \`/ops spark suspend ${typedName(ref)}\``,
      },
      highlights: sizeLines(before, after, prices),
      verifyWithinMs: isEndless ? rolloutTimeoutMs : runsWithinMs,
    });
  },
});

type Run = Pick<Draft, "title" | "changes"> & Partial<Draft> & { readonly ref: Origin["ref"]; readonly from: string };

function planRerunInPlace(
  live: Origin,
  patch: JsonObject,
  { requestId, approved = [] }: CommandContext,
): Run | Refusal {
  const { object, ref } = live;
  const name = typedName(ref);
  const from = submissionId(object);
  const isOver = hasEnded(object);
  if (isSuspended(object) && !isOver)
    return refuse("paused", `${name} is suspended.`, `To start it again: \`/ops spark resume ${name}\``);
  // Without this check, a request that needs no approval would be planned again and stop a run that somebody else started.
  if (objectChanges(approved).some(({ before }) => textAt(before ?? {}, "status", "submissionID") !== from))
    return refuse("plan-drifted", `${name} has started another run since you asked.`, statusHint(ref));
  // The operator has no rerun call, but restarts the application when its spec changes. The request id makes that happen once.
  // Deleting and creating the application instead would lose it if the bot died in between.
  const mark = { driver: { annotations: { "countersign.dev/rerun": requestId ?? "manual" } } };
  const spec = { ...mergedValues(patch, mark), ...(isSuspended(object) ? { suspend: false } : {}) };
  const schedule = scheduleName(object);
  return {
    ref,
    from,
    risks: ownerRisks(live),
    title: `${isOver ? "Re-run" : "Stop and re-run"} Spark application ${formatObjectInProse(ref)}`,
    changes: [withBoundFields(guardedMergePatch(live, { spec }, ["submissionID"]), "spec")],
    notes: [
      isOver ? "The last run's driver pod is deleted, and its log with it." : lostWorkNote,
      ...(schedule === "" ? [] : [`The schedule ${schedule} stays as it is.`]),
    ],
    alsoDecidedAs: [asApply(ref), ...(isOver ? [] : [asDelete(ref)])],
  };
}

function planScheduleRun(
  origin: Origin,
  { suspend: _suspend, ...spec }: JsonObject,
  commandContext: CommandContext,
): Run {
  const { ref, object } = origin;
  const owner = { apiVersion: apiVersionOf(ref.kind), kind: ref.kind.kind, name: ref.name, uid: ref.uid };
  // Omit the operator's label for scheduled runs: it sorts them by name, and would always treat this run as the newest.
  const labels = labelsOf(object);
  const metadata = { ...(Object.keys(labels).length === 0 ? {} : { labels }), ownerReferences: [owner] };
  const change = buildCreation(origin, { metadata, spec }, commandContext);
  return {
    ref: change.object,
    from: "",
    changes: [change],
    alsoDecidedAs: asApply(ref),
    title: `Run Spark schedule ${formatObjectInProse(ref)} once, as ${change.object.name}`,
    notes: ["The schedule stays as it is. Its concurrency policy does not hold for a run that is started by hand."],
  };
}

function sizeLines(before: JsonObject, after: JsonObject, prices: Prices | null): readonly string[] {
  const [oldSize, size] = [runSize(before), runSize(after)];
  const sizes = `Driver: ${memoryFormula(size.driver)}. ${formatExecutorCount(size)}: ${memoryFormula(size.executor)} each.`;
  if (prices === null) return [sizes];
  const [oldCost, cost] = [formatRunCost(oldSize, prices), formatRunCost(size, prices)];
  return [
    sizes,
    `An hour costs ${cost}${oldCost === cost || oldSize.misread.length > 0 ? "" : ` (before: ${oldCost})`}.`,
  ];
}
