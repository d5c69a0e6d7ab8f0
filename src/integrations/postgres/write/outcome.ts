// Asks whether a transaction committed. Only the run of the server that gave out its id can tell:
// after a crash, a failover or a restore, another transaction may have got the same id.

import { isRefusal } from "../../../core/refusal.ts";
import type { TransactionId, TransactionStatus } from "../../../core/sql/database-writes.ts";
import type { ServerRun } from "../../../core/sql/transaction.ts";
import type { Connector } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { ownStatementMs, Transaction } from "./transaction.ts";

const startQuery = `SELECT extract(epoch FROM pg_postmaster_start_time()),
  (SELECT extract(epoch FROM stats_reset) FROM pg_stat_archiver)`;
/** The control file learns of a new timeline only at the next checkpoint. */
const walQuery = "SELECT left(pg_walfile_name(lsn), 8), lsn FROM pg_current_wal_insert_lsn() AS lsn";

export async function readServerRun(transaction: Transaction): Promise<ServerRun> {
  const [startedAt, statisticsResetAt = null] = (await transaction.query(startQuery)).rows[0] ?? [];
  const [systemId = null] = await transaction.tryQuery("SELECT system_identifier FROM pg_control_system()");
  const [timeline = null, walPosition = null] = await transaction.tryQuery(walQuery);
  return { systemId, timeline, walPosition, startedAt: startedAt ?? "", statisticsResetAt };
}

export async function findTransaction(
  connector: Connector,
  stored: TransactionId,
  requestId: string,
): Promise<TransactionStatus> {
  const options = { login: "write", withinMs: ownStatementMs, requestId } as const;
  try {
    const status = await connector.withSession(options, (session) =>
      ask(new Transaction(session, { requestId, lockTimeoutMs: ownStatementMs, idleLimitMs: ownStatementMs }), stored),
    );
    return isRefusal(status) ? { kind: "ask-again", why: status.message } : status;
  } catch (error) {
    if (error instanceof QueryError) return { kind: "ask-again", why: `When asked, ${error.message}.` };
    throw error;
  }
}

/** In one transaction, so that a pooler takes both answers from one server. */
async function ask(transaction: Transaction, stored: TransactionId): Promise<TransactionStatus> {
  await transaction.begin();
  const difference = compareRuns(stored, await readServerRun(transaction));
  if (difference !== null) return { kind: "unknown", why: difference };
  const { rows } = await transaction.query("SELECT pg_xact_status($1::xid8)", { values: [stored.id] });
  await transaction.query("ROLLBACK");
  const status = rows[0]?.[0];
  if (status === "committed" || status === "aborted") return { kind: status };
  if (status === "in progress") return { kind: "ask-again", why: "It is still in progress." };
  return { kind: "unknown", why: "The server no longer knows that transaction." };
}

/** Returns why the server's answer proves nothing, or null. */
export function compareRuns(then: ServerRun, now: ServerRun): string | null {
  const change = findRunChange(then, now);
  return change === null ? null : `${change}, so another transaction may have its id.`;
}

/** Returns the start of a sentence, or null for the same run of the same server. */
export function findRunChange(then: ServerRun, now: ServerRun): string | null {
  const differs = (key: keyof ServerRun) => then[key] !== null && now[key] !== null && then[key] !== now[key];
  if (differs("systemId")) return "Another server answers now";
  if (differs("timeline")) return "The database has had a failover or a restore since";
  if (differs("startedAt")) return "The server has been restarted or replaced since";
  if (then.statisticsResetAt === null || then.statisticsResetAt !== now.statisticsResetAt)
    return "The server may have crashed since";
  if (then.walPosition !== null && now.walPosition !== null && toNumber(now.walPosition) < toNumber(then.walPosition))
    return "The server has gone back to an earlier state";
  return null;
}

/** A position is two halves in hexadecimal, such as `16/B374D848`. */
function toNumber(walPosition: string): bigint {
  const [high = "0", low = "0"] = walPosition.split("/");
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}
