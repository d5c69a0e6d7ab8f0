// Updates the state of outbox messages: sent, postponed or dropped.

import type { OutboxReads } from "../core/ports/store.ts";
import type { SentMessage } from "../core/records/outbox.ts";
import type { Transaction, Writes } from "./backend.ts";
import { type Database, padToPowerOfTwo, toStatement } from "./dialect.ts";
import type { ReadByKey } from "./gather-reads.ts";
import type { Statement } from "./worker-messages.ts";

type Marks = Pick<OutboxReads, "markSent" | "markLater" | "markDropped">;

export function outboxMarks(database: Database, writer: Writes, options: OutboxOptions): Marks {
  const write = (mark: (transaction: Transaction) => void): Promise<void> =>
    writer.transact(async (transaction) => mark(transaction));
  return {
    markSent: (ids, sent, { living, again }) =>
      write((transaction) => {
        const sentIds = ids.filter((id) => id !== again?.row);
        transaction.later(rememberSent(ids, sent));
        if (sentIds.length > 0) transaction.later(deleteSent(sentIds));
        if (living && !options.exclusive) transaction.later(releaseNewer(ids, sent.key, options.holder));
        if (again === undefined) return;
        // The message is in Slack, so the row is kept only to send it once more as an update.
        const resend = { due_at: again.at, created_at: again.at, attempts: 0, claimed_until: 0, doubt_until: again.at };
        const markNewer = database
          .updateTable("outbox")
          .set({ doubt_until: again.at })
          .where("key", "=", sent.key)
          .where("living", "=", 1)
          .where("id", ">", again.row);
        const reschedule = database.updateTable("outbox").set(resend).where("id", "=", again.row);
        transaction.later(toStatement(reschedule.compile()), toStatement(markNewer.compile()));
      }),
    markLater: ({ id, key, living }, { dueAt, doubtUntil }) =>
      write((transaction) => {
        const doubt = doubtUntil === undefined ? {} : { doubt_until: doubtUntil };
        const change = database
          .updateTable("outbox")
          .set((eb) => ({ due_at: dueAt, attempts: eb("attempts", "+", 1), claimed_until: 0, ...doubt }))
          .where(({ eb, and, or }) =>
            living
              ? or([eb("id", "=", id), and([eb("key", "=", key), eb("living", "=", 1), eb("id", ">", id)])])
              : eb("id", "=", id),
          )
          .where("dropped", "is", null);
        transaction.later(toStatement(change.compile()));
      }),
    markDropped: (id, reason) =>
      write((transaction) => {
        const change = database.updateTable("outbox").set({ dropped: reason }).where("id", "=", id);
        transaction.later(toStatement(change.compile()));
      }),
  };
}

const formatIds = (ids: readonly number[]): string => padToPowerOfTwo(ids.map(() => "?")).join(", ");

/** Batched lines share one Slack message, each under its own key, so that any of them can start a thread. */
function rememberSent(ids: readonly number[], { key, channelId, ts, sentAt }: SentMessage): Statement {
  const others = ids.length > 1 ? ids : [];
  const otherKeysSql = others.length === 0 ? "" : `UNION SELECT key FROM outbox WHERE id IN (${formatIds(others)})`;
  return {
    // Without a WHERE, SQLite would take ON for the start of a join's condition.
    sql: `INSERT INTO sent (key, channel, ts, sent_at)
      SELECT key, CAST(? AS TEXT), CAST(? AS TEXT), CAST(? AS BIGINT) FROM (SELECT CAST(? AS TEXT) AS key ${otherKeysSql}) sharing WHERE true
      ON CONFLICT (key) DO UPDATE SET channel = excluded.channel, ts = excluded.ts, sent_at = excluded.sent_at`,
    params: [channelId, ts, sentAt, key, ...padToPowerOfTwo(others)],
    writes: "sent",
    reads: "outbox",
  };
}

function deleteSent(ids: readonly number[]): Statement {
  return {
    sql: `DELETE FROM outbox WHERE id IN (${formatIds(ids)})`,
    params: padToPowerOfTwo(ids),
    writes: "outbox/sent",
  };
}

/** Releases the claim that a newer version inherited from the row that it replaced. */
function releaseNewer(ids: readonly number[], key: string, holder: string): Statement {
  return {
    sql: "UPDATE outbox SET claimed_until = 0 WHERE key = ? AND living = 1 AND dropped IS NULL AND claimed_by = ? AND id > ?",
    params: [key, holder, Math.max(0, ...ids)],
    writes: "outbox/newer",
  };
}

export interface OutboxOptions {
  readonly holder: string;
  /** No other process can have this store open, so any other claim holder is dead. */
  readonly exclusive: boolean;
  readonly now: () => number;
  readonly byKey: ReadByKey;
  readonly key: Uint8Array;
}
