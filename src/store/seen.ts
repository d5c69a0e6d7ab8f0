// Remembers the keys of deliveries already seen, so that a repeated delivery has only one effect.

import type { Clock } from "../core/ports/clock.ts";
import { minuteMs } from "../core/time/duration.ts";
import type { Transaction, WriteContext } from "./backend.ts";

/** The result says whether to delete the expired marks now. Once a minute keeps the table small. */
export function markCleanUpTimer(clock: Clock): () => boolean {
  let lastAt = Number.NEGATIVE_INFINITY;
  return () => {
    const isDue = Math.abs(clock.now() - lastAt) >= minuteMs;
    if (isDue) lastAt = clock.now();
    return isDue;
  };
}

export const seenWrites = (transaction: Transaction, { isMarkCleanUpDue }: WriteContext, clock: Clock) => ({
  /** Marks the key until then. Returns true the first time, and again once the mark has expired. */
  async mark(key: string, until: number): Promise<boolean> {
    const now = clock.now();
    const sql = `INSERT INTO seen (key, until) VALUES (?, ?)
      ON CONFLICT (key) DO UPDATE SET until = excluded.until WHERE seen.until <= ?`;
    const mark = { sql, params: [key, until, now] };
    const isKnownAsNew = transaction.rows.get("seen", key) === null;
    // The cache only says which keys have no row. For all others, the database decides.
    transaction.rows.set("seen", key, {});

    if (isKnownAsNew) transaction.later({ ...mark, mustChange: 1, writes: `seen/${key}` });
    const isFirst = isKnownAsNew || (await transaction.ask(mark)).changes === 1;

    if (isMarkCleanUpDue())
      transaction.later({ sql: "DELETE FROM seen WHERE until <= ?", params: [now], writes: "seen" });
    return isFirst;
  },
  /** Removes the unexpired marks whose keys begin with `prefix`. Returns whether there was one. */
  async forget(prefix: string): Promise<boolean> {
    const sql = "DELETE FROM seen WHERE substr(key, 1, CAST(? AS INTEGER)) = ? AND until > ?";
    return (await transaction.ask({ sql, params: [prefix.length, prefix, clock.now()] })).changes > 0;
  },
});
