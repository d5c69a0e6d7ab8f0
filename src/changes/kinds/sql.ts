// The lifecycle of SQL: a read, a write in one transaction, a write in batches, or maintenance.

import type { Button } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";
import { findSql, isSqlRead } from "../../core/records/sql.ts";
import { isBeforeCommit } from "../../core/sql/write.ts";
import { cancelButton, stepOfferButtons } from "./buttons.ts";
import type { ChangeKind } from "./kind.ts";

export const sqlKind: ChangeKind = {
  buttons,
  cancelLabel: ({ plan }) => (isSqlRead(plan.changes) ? "Cancel" : null),
};

function buttons(request: Request): readonly Button[] | null {
  const sql = findSql(request.plan.changes);
  const isExecuting = request.state === "executing";
  if (sql?.batches !== undefined && isExecuting) return [cancelButton(request, "Stop the batches")];
  if (sql?.maintenance !== undefined) return isExecuting ? [cancelButton(request, "Stop")] : stepOfferButtons(request);
  return isBeforeCommit(request) ? [cancelButton(request, "Cancel and roll back")] : null;
}
