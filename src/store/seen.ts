// Remembers the keys of deliveries already seen, so that a repeated delivery has only one effect.

import type { Transaction } from "./backend.ts";

/** Marks the key until `until`. Returns true the first time, and again once the mark has expired. */
export async function markSeen(
  transaction: Transaction,
  input: { readonly key: string; readonly until: number; readonly now: number },
): Promise<boolean> {
  const sql = `INSERT INTO seen (key, until) VALUES (?, ?)
    ON CONFLICT (key) DO UPDATE SET until = excluded.until WHERE seen.until <= ?`;
  const mark = { sql, params: [input.key, input.until, input.now] };
  const isKnownAsNew = transaction.rows.get("seen", input.key) === null;
  // The cache only says which keys have no row. For all others, the database decides.
  transaction.rows.set("seen", input.key, {});

  if (isKnownAsNew) transaction.later({ ...mark, mustChange: 1 });
  const isFirst = isKnownAsNew || (await transaction.ask(mark)).changes === 1;

  // Deleting expired marks keeps the table small.
  transaction.later({ sql: "DELETE FROM seen WHERE until <= ?", params: [input.now], writes: "seen" });
  return isFirst;
}

/** Removes the unexpired marks whose keys begin with `prefix`. Returns whether there was one. */
export async function forgetSeen(transaction: Transaction, prefix: string, now: number): Promise<boolean> {
  const sql = "DELETE FROM seen WHERE substr(key, 1, CAST(? AS INTEGER)) = ? AND until > ?";
  return (await transaction.ask({ sql, params: [prefix.length, prefix, now] })).changes > 0;
}
