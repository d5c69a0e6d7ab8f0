// Says which requests go on with the last known facts about people when Slack gives no answer.

import type { Goal } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import type { ExecutionDeps } from "../handling.ts";

/** Other goals, such as those of a commit or a canary, may still write. */
const watchedGoals: ReadonlySet<Goal["kind"]> = new Set(["rollout", "replicas", "present", "endpoints", "status"]);

/** An automatic undo, or the return of a timed edit, that needs no votes of its own. */
const wasApprovedBefore = ({ requirement, undoes, plan }: Request): boolean =>
  requirement === null && (undoes !== undefined || plan.returns !== undefined);

/** Its verification only reads, and its check, undo and return depend on that. */
const isOnlyWatched = ({ state, plan }: Request): boolean =>
  state === "verifying" && plan.goals.every(({ kind }) => watchedGoals.has(kind));

export function executorFor(usual: ExecutionDeps, request: Request): ExecutionDeps {
  return wasApprovedBefore(request) || isOnlyWatched(request) ? (usual.lastKnown ?? usual) : usual;
}
