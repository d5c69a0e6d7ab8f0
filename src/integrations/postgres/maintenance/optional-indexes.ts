// Refuses a plain CREATE INDEX IF NOT EXISTS over an invalid index, which would commit and build nothing.

import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Transaction } from "../write/transaction.ts";
import { readRelations } from "./catalog.ts";
import { findNamed, refuseInvalid } from "./named.ts";
import type { Work } from "./session.ts";

export async function checkOptionalIndexes(
  transaction: Transaction,
  order: Omit<Work, "statement" | "maintenance">,
  statements: readonly SqlStatement[],
): Promise<Refusal | null> {
  for (const statement of statements) {
    const { command, optionalIndex, defines } = statement;
    // The script may repair the index itself. Its transaction looks again before COMMIT.
    if (/^(?:DROP|REINDEX|ALTER|DO|CALL)/.test(command)) return null;
    if (optionalIndex === undefined) continue;
    const maintenance = { task: "create-index", risk: null, relations: defines } as const;
    const tables = await findNamed(transaction, { ...order, statement, maintenance });
    if (isRefusal(tables)) continue;
    const all = await readRelations(transaction, maintenance, { at: "0", relations: tables.map(({ name }) => name) });
    const invalid = all.find(({ kind, bareName, isValid }) => kind === "i" && bareName === optionalIndex && !isValid);
    if (invalid !== undefined) return refuseInvalid(order.database, invalid.name);
  }
  return null;
}
