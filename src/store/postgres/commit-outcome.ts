// Finds out whether an unanswered PostgreSQL commit succeeded, after waiting for its transaction to end.
// The bot never cancels a commit, because PostgreSQL reports a cancelled wait for a synchronous standby as success.
import type { Pool, PoolClient } from "pg";
import type { Clock } from "../../core/ports/clock.ts";
import type { StatementResult } from "../worker-messages.ts";
import { beginWrite, type CommitEvidence } from "./round.ts";
import { command, send } from "./send.ts";

type CommitOutcome = "committed" | "not-committed" | "unknown";
export type LookUpCommit = (evidence: CommitEvidence) => Promise<CommitOutcome>;

export interface LookUpOptions {
  readonly pool: Pool;
  readonly clock: Pick<Clock, "wait">;
  /** The number of tries, with a pause between: a restarted database needs a moment. */
  readonly tries: number;
  readonly pauseMs: number;
}

/** Never throws. */
export function createCommitLookUp({ pool, clock, tries, pauseMs }: LookUpOptions): LookUpCommit {
  return async (evidence) => {
    for (let count = 0; count < tries; count += 1) {
      if (count > 0) await clock.wait(pauseMs);
      const outcome = await tryOnce(pool, evidence).catch(() => null);
      if (outcome !== null) return outcome;
    }
    return "unknown";
  };
}

async function tryOnce(pool: Pool, evidence: CommitEvidence): Promise<CommitOutcome> {
  const client: PoolClient = await pool.connect();
  try {
    // The lost transaction holds the write lock while it runs. Once this gets the lock, it has ended either way.
    await send(client, beginWrite);
    const outcome = await read(client, evidence);
    await send(client, [command("ROLLBACK")]);
    client.release();
    return outcome;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

async function read(client: PoolClient, { record, transaction }: CommitEvidence): Promise<CommitOutcome> {
  if (record !== null) {
    const rows = await queryRows(client, "SELECT line FROM audit WHERE seq = ?", record.seq);
    const line = rows[0]?.line;
    const storedHash = typeof line === "string" ? (JSON.parse(line) as { readonly hash?: unknown }).hash : null;
    return storedHash === record.hash ? "committed" : "not-committed";
  }
  // After a failover, the id may belong to another transaction. Such a round appended nothing to the audit log, and a
  // later read shows what it wrote.
  const rows = await queryRows(client, "SELECT pg_xact_status(CAST(CAST(? AS TEXT) AS xid8)) AS status", transaction);
  const status = rows[0]?.status;
  if (status === "committed") return "committed";
  return status === "aborted" ? "not-committed" : "unknown";
}

async function queryRows(client: PoolClient, sql: string, param: string | number): Promise<StatementResult["rows"]> {
  const [result] = await send(client, [{ sql, params: [param] }]);
  return result?.rows ?? [];
}
