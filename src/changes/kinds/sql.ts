// The lifecycle of SQL: a read, a write in one transaction, a write in batches, or maintenance.

import type { Button } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";
import { findSql, isSqlRead } from "../../core/records/sql.ts";
import { findSqlWrite, isBeforeCommit, withRollbackNote } from "../../core/sql/write.ts";
import { cancelButton, stepOfferButtons } from "./buttons.ts";
import type { Cancellation, ChangeKind } from "./kind.ts";

export const sqlKind: ChangeKind = {
  buttons,
  cancelLabel: ({ plan }) => (isSqlRead(plan.changes) ? "Cancel" : null),
  onCancel,
  canBeSuperseded: true,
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
