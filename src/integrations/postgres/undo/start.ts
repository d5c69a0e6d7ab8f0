// Chooses the hooks of a write: it saves rows, restores rows, or does neither.

import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import type { RowHooks } from "./hooks.ts";
import { startRestoring } from "./restore.ts";
import { startSaving } from "./save.ts";

export async function startRowHooks(transaction: Transaction, write: Write): Promise<RowHooks | RollbackCause> {
  if (write.restores !== undefined) return startRestoring(transaction, write.restores, write.sql);
  if (write.sql.savesRows !== undefined) return startSaving(transaction, write);
  return { kind: "hooks", send: (text, options) => transaction.queryAsLogin(text, options), finish: async () => null };
}
