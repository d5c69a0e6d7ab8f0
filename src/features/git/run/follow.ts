// Follows a commit to the pods: merged, synced, rolled out. It resumes from the stored request, also after a crash.

import { rolloutBlocker } from "../../../changes/drafts/rollout.ts";
import type { GoalOutcome } from "../../../core/ports/clusters.ts";
import { awaitsMerge } from "../../../core/records/request.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { interrupt } from "../../../dispatch/execute/execute.ts";
import type { FeatureGoals, GoalWatcher } from "../../../dispatch/feature.ts";
import { awaitMerge } from "./await-merge.ts";
import { awaitSync } from "./await-sync.ts";
import { formatDifference } from "./live-values.ts";
import { progressOf, runOf, shortId, storedRequest, subjectOf } from "./run.ts";

export const followCommit: GoalWatcher<FeatureGoals["commit"]> = async (acting, goal, { request, signal }) => {
  const run = runOf(subjectOf(acting.deps, request));
  if (isRefusal(run)) return { kind: awaitsMerge(request) ? "failed" : "aborted", says: run.message };
  const failure = await awaitMerge(acting, run, signal);
  if (failure !== null) return { kind: "failed", says: failure };
  const merged = await storedRequest(run);
  const step = merged.execution?.steps.find(({ index }) => index === run.index);
  if (step?.state === "changed") return { kind: "failed", says: step.says };
  if (signal.aborted) return { kind: "aborted", says: merged.says };
  if (merged.undoes !== undefined) await interrupt(acting, merged);
  goal.startTimer();
  if (awaitsMerge(request) && merged.afterChange !== undefined) acting.checks.start(merged, signal);
  const unsynced = await awaitSync(acting, run, signal);
  if (unsynced !== null) return unsynced;
  const outcome = together(await Promise.all(goal.afterwards.map(goal.watch)));
  if (outcome.kind !== "reached") return outcome;
  // The rollout that has ended may be that of somebody's later change.
  const difference = await formatDifference(acting, request);
  if (difference !== null) return { kind: "aborted", says: difference };
  const { landed, isSuspended } = progressOf(await storedRequest(run));
  const where = isSuspended
    ? `in ${run.change.branch}. The app is suspended, and the cluster has the values`
    : "synced";
  const synced = `Commit ${shortId(landed?.id ?? "")} is ${where}`;
  const typed = run.change.objects[0]?.after;
  const blocker = typed && goal.afterwards[0]?.kind === "present" ? rolloutBlocker(typed) : null;
  if (blocker !== null) return { kind: "aborted", says: `${synced}, but the pods don't run it. ${blocker}` };
  return { kind: "reached", says: `${synced}: ${outcome.says}` };
};

function together(outcomes: readonly GoalOutcome[]): GoalOutcome {
  const kind = (["failed", "aborted"] as const).find((bad) => outcomes.some((one) => one.kind === bad)) ?? "reached";
  return { kind, says: outcomes.flatMap((one) => (one.kind === kind ? [one.says] : [])).join(" ") };
}
