// Waits for the Jobs that a synced commit has created. A sync waits for its hooks, and for no other Job.

import { at, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Clusters, GoalOutcome } from "../../../core/ports/clusters.ts";
import type { CommitChange } from "../../../core/records/git.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { findCondition, isTrue } from "../../../kubernetes/find-condition.ts";
import { safeLine } from "../../../kubernetes/gitops/app.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";
import { hasHookAnnotation, isJob } from "../../../kubernetes/locate/pairs.ts";

/** Returns null once all have succeeded. A Job that is gone has been deleted at its end. `aborted`: one still runs. */
export async function checkJobs(
  clusters: Clusters,
  { objects }: Pick<CommitChange, "objects">,
): Promise<GoalOutcome | null> {
  let waiting: GoalOutcome | null = null;
  for (const { object, operation, before, after } of objects) {
    // Requests of earlier versions have no `before` for a new Job, and did not wait for it.
    if (operation !== "create" || before === null || after === null || !isJob(after) || hasHookAnnotation(after))
      continue;
    const cluster = requireCluster(clusters, object.cluster);
    const live = isRefusal(cluster) ? cluster : await cluster.readToWrite(object);
    if (isRefusal(live)) return { kind: "aborted", message: live.message };
    if (live === null || isTrue(live, "Complete") || at(live, "spec", "suspend") === true) continue;
    if (isTrue(live, "Failed")) {
      const why = safeLine(textAt(findCondition(live, "Failed"), "message"));
      const hint = `Its log: \`/ops logs ${fullName(object)}\``;
      return { kind: "failed", message: `The commit is synced, but Job ${object.name} failed: ${why}. ${hint}` };
    }
    waiting ??= { kind: "aborted", message: `Waiting for Job ${object.name} to end.` };
  }
  return waiting;
}
