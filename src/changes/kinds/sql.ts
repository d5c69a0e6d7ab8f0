// The lifecycle of SQL: a read, a write in one transaction, a write in batches, or maintenance.

import type { Button } from "../../core/messages/message.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { findSql, isSqlRead } from "../../core/records/sql.ts";
import { formatReadEffects } from "../../core/sql/read-effects.ts";
import { findSqlWrite, isBeforeCommit, withRollbackNote } from "../../core/sql/write.ts";
import { counted } from "../../core/text/plural.ts";
import { cancelButton, stepOfferButtons } from "./buttons.ts";
import type { Cancellation, ChangeKind, RestoredEnd } from "./kind.ts";
import { lineDrift } from "./line-drift.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const sqlKind: ChangeKind<EffectChange> = {
  alsoLocks: () => [],
  buttons,
  cancelLabel: ({ plan }) => (isSqlRead(plan.changes) ? "Cancel" : null),
  onCancel,
  canBeSuperseded: true,
  mayReopenAfterRestore: false,
  endAfterRestore,
  maySendAgain: () => false,
  // People who halt need to know whether it has committed.
  recoversDuringHalt: ({ execution }) => (execution?.steps.length ?? 0) > 0,
  goalAwaitsPerson: () => false,
  goalIfUnwatched: () => "unconfirmed",
  isRepeatable: () => true,
  // Only its requester gets the output, so another person's request is no substitute.
  comparedContent: () => null,
  isReachedBy: () => false,
  drift,
  driftCauses: () => [],
};

function buttons(request: Request): readonly Button[] | null {
  const sql = findSql(request.plan.changes);
  const isExecuting = request.state === "executing";
  if (sql?.batches !== undefined && isExecuting) return [cancelButton(request, "Stop the batches")];
  if (sql?.maintenance !== undefined) return isExecuting ? [cancelButton(request, "Stop")] : stepOfferButtons(request);
  return isBeforeCommit(request) ? [cancelButton(request, "Cancel and roll back")] : null;
}

function onCancel({ plan }: Request): Cancellation {
  const write = findSqlWrite(plan.changes);
  if (write === null) return isSqlRead(plan.changes) ? { does: "withdraw" } : { does: "end-watch" };
  if (write.batches !== undefined)
    return { does: "stop", message: "being stopped. Committed batches stay, and its card will say how many." };
  if (write.maintenance !== undefined)
    return { does: "stop", message: "being stopped. Its card will say what was done." };

  const message = withRollbackNote("Nothing is committed: its transaction is being rolled back.", write);
  return { does: "roll-back", message };
}

function endAfterRestore(request: Request, why: string): RestoredEnd {
  const { plan, state, execution } = request;
  const sql = findSql(plan.changes);
  if (isSqlRead(plan.changes))
    return { state: "failed", message: `The read does not run, because ${why}. ${formatReadEffects(sql)}` };
  if (state === "verifying" || sql?.batches === undefined) return unconfirmedOrUnknown(request, why);

  const rows = counted(execution?.steps[0]?.batch?.before?.changed.total ?? 0, "changed row");
  const done = `It may be partly or fully done: the backup knows of ${rows}, and later batches may have committed.`;
  return {
    state: "unknown",
    message: `It does not continue, because ${why}. ${done} Requesting it again starts over.`,
  };
}

function drift(before: EffectChange, after: EffectChange): readonly string[] {
  const known = reachOf(before);
  const added = reachOf(after).filter((line) => !known.includes(line));
  return added.length > 0 ? added.map((line) => `reaches more: ${line}`) : lineDrift(before, after);
}

function reachOf(change: EffectChange): readonly string[] {
  const sql = findSql([change]);
  return [...(sql?.effects ?? []), ...(sql?.preview?.cascade ?? [])];
}
