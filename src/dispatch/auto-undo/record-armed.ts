// Stores what holds up an undo that stays armed, and tells its requester.

import type { ArmedUndo } from "../../core/records/auto-undo.ts";
import type { Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { isKnownWorse, storeAutoUndo } from "./record.ts";

/** The undo is retried until its window ends, so the requester is told of the harm at the first delay. */
export async function recordDelay(deps: Deps, { id }: Request): Promise<void> {
  await deps.store.transact(async (tx) => {
    const change = await tx.requests.get(id);
    if (change?.autoUndo?.state !== "armed" || change.autoUndo.isDelayed === true) return;
    const next = await storeAutoUndo(tx, change, { ...change.autoUndo, isDelayed: true });
    if (isKnownWorse(next)) await tx.outbox.put(deps.messages.troubleNotice(deps, next));
  });
  deps.nudge();
}

/** Stores whether an armed undo could run now. The requester is told when it no longer could. */
export async function recordReview(
  deps: Deps,
  { id }: Request,
  found: Pick<ArmedUndo, "obstacle" | "plannedFor">,
): Promise<void> {
  await deps.store.transact(async (tx) => {
    const change = await tx.requests.get(id);
    if (change?.autoUndo?.state !== "armed") return;
    const next = await storeAutoUndo(tx, change, { ...change.autoUndo, ...found });
    if (found.obstacle === change.autoUndo.obstacle) return;
    await tx.outbox.put(deps.messages.cardOf(deps, next, { halted: null }));
    if (found.obstacle === undefined || change.autoUndo.obstacle !== undefined) return;
    const notice = { state: `blocked:${next.revision}`, says: found.obstacle, outcome: "failed" } as const;
    await tx.outbox.put(deps.messages.autoUndoNotice(next, notice));
  });
  deps.nudge();
}
