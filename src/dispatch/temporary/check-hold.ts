// Checks once whether an app that is suspended after a rollback may sync again, and whether its source has moved.

import type { Clusters } from "../../core/ports/clusters.ts";
import type { RollbackHold, TemporaryChange } from "../../core/records/temporary-change.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { readSourceState } from "../../kubernetes/live/source-state.ts";
import type { Deps } from "../deps.ts";
import { isReminderDue } from "./hold-notices.ts";
import { findStop, findUnfixed, isUnderWay } from "./may-resume.ts";
import { readRequests } from "./rollbacks.ts";

export const checkEveryMs = minuteMs;

export interface Suspended {
  readonly suspension: TemporaryChange;
  readonly app: Live;
  readonly clusters: Clusters;
}

export async function checkHold(deps: Deps, suspended: Suspended, last: RollbackHold): Promise<RollbackHold> {
  const { suspension, app, clusters } = suspended;
  const now = deps.clock.now();
  const rollbacks = await readRequests(deps.store.requests, last.rollbacks);
  const source = (await readSourceState(clusters, app)) ?? last.source;
  if (rollbacks.some(isUnderWay))
    return { ...last, source: last.source ?? source, checkedAt: now, why: "The rollback is still under way." };

  const hold = withSource(last, source, now);
  // A render is costly. The same source is rendered again only for a reminder.
  const known = isReminderDue({ ...suspension, hold }, now) ? undefined : hold.unfixed;
  const why = (await findStop(deps, suspension)) ?? known;
  if (why !== undefined) return { ...hold, checkedAt: now, why };

  // A proof serves for the attempts of one minute. Before the suspension's own time is over, there are none.
  if (hold.why === null && now < hold.checkedAt + checkEveryMs) return hold;
  if (hold.why === null && now < (suspension.endsAt ?? 0)) return { ...hold, checkedAt: now };

  const obstacle = await findUnfixed(deps, clusters, { rollbacks, count: hold.rollbacks.length });
  const unfixed = obstacle?.isRetryable === true ? undefined : obstacle?.message;
  return { ...hold, checkedAt: now, why: obstacle?.message ?? null, unfixed };
}

/** What is known of an earlier source no longer counts. */
function withSource(hold: RollbackHold, source: RollbackHold["source"], now: number): RollbackHold {
  if (source === hold.source) return hold;
  return { ...hold, source, why: "", unfixed: undefined, ...(hold.source !== undefined && { movedAt: now }) };
}
