// Finds a request's running statement by the name of its session, with its phase and the sessions that it waits for.

import type { MaintenanceProgress } from "../../../core/sql/database-maintenance.ts";
import type { Session } from "../port.ts";
import { inTransaction } from "./session.ts";

/** A parallel worker has the same name. Without `track_activities` the state is “disabled”, and the wait tells. */
const ownSession = `SELECT pid FROM pg_stat_activity WHERE application_name = 'countersign ' || $1
  AND usename = session_user AND datname = current_database() AND backend_type = 'client backend'
  AND state <> 'idle' AND wait_event IS DISTINCT FROM 'ClientRead'`;

/** Source: PostgreSQL's manual, “Progress Reporting”. */
const progressQuery = `SELECT pid, phase, nullif(relid, 0)::regclass, 100 * done / nullif(total, 0)
FROM (${ownSession}) own LEFT JOIN (
  SELECT pid, phase, relid,
    CASE WHEN phase LIKE 'waiting%' THEN lockers_done WHEN tuples_total > 0 THEN tuples_done ELSE blocks_done END AS done,
    CASE WHEN phase LIKE 'waiting%' THEN lockers_total WHEN tuples_total > 0 THEN tuples_total ELSE blocks_total END AS total
  FROM pg_stat_progress_create_index
  UNION ALL SELECT pid, phase, relid, CASE WHEN phase LIKE 'vacuuming%' THEN heap_blks_vacuumed ELSE heap_blks_scanned END,
    heap_blks_total FROM pg_stat_progress_vacuum
  UNION ALL SELECT pid, phase, relid, heap_blks_scanned, heap_blks_total FROM pg_stat_progress_cluster
  UNION ALL SELECT pid, phase, relid, sample_blks_scanned, sample_blks_total FROM pg_stat_progress_analyze
) progress USING (pid)`;

const blockersQuery = `SELECT DISTINCT pid, usename FROM unnest(pg_blocking_pids($1)) AS pid
  LEFT JOIN pg_stat_activity USING (pid) ORDER BY 1`;

export function findRunning(
  session: Session,
  requestId: string,
  action: "watch" | "cancel",
): Promise<MaintenanceProgress | null> {
  return inTransaction(session, { requestId }, async (transaction) => {
    const values = [requestId];
    if (action === "cancel")
      await transaction.query(`SELECT pg_cancel_backend(pid) FROM (${ownSession}) own`, { values });
    const [pid, phase = null, table = null, percent] =
      (await transaction.query(progressQuery, { values })).rows[0] ?? [];
    if (pid === undefined) return null;
    const { rows } = await transaction.query(blockersQuery, { values: [pid] });
    const blockers = rows.map(([blocker, user = null]) => ({ pid: Number(blocker), user }));
    return { phase, table, percent: Number(percent), blockers };
  });
}
