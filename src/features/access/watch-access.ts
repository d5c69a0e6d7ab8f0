// Verifies a new grant by polling the cluster's authorizer until it allows the access.

import { poll } from "../../core/async/poll.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { Goal } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";

type AccessGoal = Extract<Goal, { kind: "access" }>;

/** An authorizer sees a new binding a moment after the API server has stored it. */
const intervalMs = 500;

export async function watchAccess(deps: Deps, goal: AccessGoal, signal: AbortSignal): Promise<GoalOutcome> {
  const cluster = deps.clusters.get(goal.object.cluster);
  if (cluster === null)
    return { kind: "aborted", message: `The cluster ${goal.object.cluster} is no longer configured.` };
  const { verb, resource } = goal.access;
  const action = `${verb} ${resource}`;
  let last = "the cluster was not asked";
  const outcome = await poll<GoalOutcome>({ clock: deps.clock, signal, intervalMs }, async () => {
    const answer = await cluster.mayDo(goal.subject, goal.access);
    if (!isRefusal(answer) && answer.allowed) return { kind: "reached", message: `The cluster allows ${action}.` };
    last = isRefusal(answer) ? answer.message : `the cluster does not allow ${action}`;
    return null;
  });
  return outcome ?? { kind: "aborted", message: last };
}
