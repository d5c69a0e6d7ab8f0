// Ends the time of a timed edit now, for `cancel`. Nothing calls off a return: keeping a value is a request of its own.

import { mayDeny } from "../../approvals/quorum/counting-votes.ts";
import { toTimedStatus } from "../../changes/render/timed-edit.ts";
import type { RequestId } from "../../core/ids.ts";
import { isHuman, type Person } from "../../core/person.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { report, wake } from "./record.ts";

/** Returns null if the request is still open, or has nothing to return. An agent can only withdraw what has not run. */
export async function endEarly(deps: Deps, id: RequestId, by: Person): Promise<Request | Refusal | null> {
  if (by.agent !== undefined || (await deps.store.timedEdits.get(id)) === null) return null;
  const ended = await deps.store.transact(async (tx) => {
    const [edit, change] = [await tx.timedEdits.get(id), await tx.requests.get(id)];
    if (edit === null || edit.endsAt === null || change === null || !isOver(change)) return null;
    const { requester, requirement } = change;
    if (!isHuman(by, requester.human) && (requirement === null || !mayDeny(requirement, by.groups)))
      return refuse(
        "not-yours",
        `You can't end ${id} early: only ${requester.name} (who requested it) or its approvers can.`,
        "You can request the original value yourself: press “Plan the undo” on its card.",
      );
    await tx.timedEdits.put({ ...edit, endsAt: Math.min(edit.endsAt, deps.clock.now()), retryAt: 0 });
    await report(deps, tx, edit, { code: "undo.intended", message: `${by.name} ended the time early.`, by });
    await wake(deps, tx, id);
    const { notes, promised } = toTimedStatus({ ...edit, freeze: undefined });
    const next =
      promised === undefined
        ? [`The bot does this next: ${edit.title}`]
        : promised.map((name) => `The bot returns ${name}.`);
    return { ...change, timedEnd: [`The time of ${id} ends now.`, ...notes, ...next].join(" ") };
  });
  deps.nudge();
  return ended;
}
