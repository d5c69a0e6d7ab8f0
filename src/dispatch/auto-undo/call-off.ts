// Calls off the undo of a change, for `cancel`. The change stays.

import { mayDeny } from "../../approvals/quorum/counting-votes.ts";
import type { RequestId } from "../../core/ids.ts";
import { isHuman, type Person } from "../../core/person.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { transition } from "../request/transition.ts";
import { recordAutoUndo } from "./record.ts";

/** Returns the change's request, or null if it has no undo that could still start. */
export async function callOffUndo(
  deps: Deps,
  id: RequestId,
  { by, reason }: { readonly by: Person; readonly reason: string | null },
): Promise<Request | Refusal | null> {
  const change = await deps.store.transact(async (tx) => {
    const row = await tx.requests.get(id);
    if (row?.autoUndo?.state !== "armed") return row;
    if (!isHuman(by, row.requester.human) && (row.requirement === null || !mayDeny(row.requirement, by.groups)))
      return refuse(
        "not-yours",
        `You can't call off the undo of ${id}: only ${row.requester.name} (who requested it) or its approvers can.`,
        `Ask ${row.requester.name} to type \`/ops cancel ${id}\``,
      );
    const message = `${by.name} called off the undo${reason === null ? "." : `: ${reason}`}`;
    const autoUndo = { state: "not-undone", says: message } as const;
    return { calledOff: await recordAutoUndo(deps, tx, row, { autoUndo, notifies: false, by }) };
  });
  if (change === null || isRefusal(change)) return change;
  deps.nudge();
  if ("calledOff" in change) return change.calledOff;
  const { autoUndo } = change;
  if (autoUndo?.state !== "requested" && autoUndo?.state !== "held") return null;
  const tooLate = refuse(
    "execution-started",
    `The undo of ${id} can't be called off any more: it has started, as ${autoUndo.by}.`,
    `To get the change back, request it again when the undo has ended: \`/ops request ${autoUndo.by}\``,
  );
  // Cancelling an undo that was written would only end the watching of its result. An open pull request is closed.
  const also = async (_: Tx, undo: Request): Promise<Refusal | null> => (undo.state === "cancelled" ? null : tooLate);
  const cancelled = await transition(deps, autoUndo.by, { kind: "cancel", by, reason }, { also });
  if (!isRefusal(cancelled)) return deps.store.requests.get(id);
  return cancelled.code === "execution-started" ? tooLate : cancelled;
}
