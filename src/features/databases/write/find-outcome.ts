// Asks a database whether a transaction committed, until it can tell.

import { poll } from "../../../core/async/poll.ts";
import { findDatabase } from "../../../core/ports/databases.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { TransactionId, TransactionStatus } from "../../../core/sql/database-writes.ts";
import { formatDuration, minuteMs } from "../../../core/time/duration.ts";
import type { Deps } from "../../../dispatch/deps.ts";

/** The database's other writes wait meanwhile. */
const withinMs = 5 * minuteMs;
const intervalMs = { firstMs: 100, maxMs: 5_000 };

interface Question {
  readonly database: string;
  readonly requestId: string;
  readonly transaction: TransactionId;
}

export type Outcome = Exclude<TransactionStatus, { kind: "ask-again" }>;

/** Returns null if the signal aborts first. A new address does no harm, since the server must show that it is the same. */
export function findOutcome(deps: Deps, question: Question, signal: AbortSignal): Promise<Outcome | null> {
  const { clock, systems } = deps;
  const { transaction, requestId } = question;
  const endsAt = clock.now() + withinMs;
  return poll<Outcome>({ clock, signal, intervalMs }, async () => {
    const database = findDatabase(systems, question.database);
    if (isRefusal(database)) return { kind: "unknown", why: database.message };
    const status = await database.findTransaction(transaction, requestId);
    if (status.kind !== "ask-again") return status;
    if (clock.now() < endsAt) return null;
    const later = `Unless the server restarts, SELECT pg_xact_status('${transaction.id}') will tell.`;
    return { kind: "unknown", why: `The bot has asked for ${formatDuration(withinMs)}. ${status.why} ${later}` };
  });
}
