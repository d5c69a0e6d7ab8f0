// Reads how far a server's standbys are behind, how far it is behind itself, and the WAL that its slots keep.

import type { Replay, Replica, ReplicationSlot } from "../../../core/sql/database-state.ts";
import { type Catalog, msSince } from "./catalog.ts";

const walEnd = ({ isStandby }: Catalog): string => (isStandby ? "pg_last_wal_replay_lsn()" : "pg_current_wal_lsn()");

/** A base backup is no standby. A client that only stores WAL has no replay position, and so no lag. */
export async function readReplicas(catalog: Catalog): Promise<readonly Replica[] | null> {
  const rows = await catalog.read(
    "the standbys",
    `SELECT concat_ws(' at ', nullif(application_name, ''), host(client_addr)) AS name,
      sync_state IN ('sync', 'quorum') AS is_synchronous, pg_wal_lsn_diff(${walEnd(catalog)}, replay_lsn) AS behind_bytes,
      extract(epoch FROM replay_lag) * 1000 AS lag_ms
    FROM pg_stat_replication WHERE state IS DISTINCT FROM 'backup' ORDER BY behind_bytes DESC NULLS LAST`,
  );
  return (
    rows?.map((row) => ({
      name: row.name("name"),
      isSynchronous: row.text("is_synchronous") === null ? null : row.flag("is_synchronous"),
      behindBytes: Math.max(0, row.number("behind_bytes")),
      lagMs: row.number("lag_ms"),
    })) ?? null
  );
}

/**
 * After a quiet hour the last commit is old, and a record that arrives just then would look like an hour of lag.
 * So replay gets a moment to reach what was received.
 */
export async function readReplay(catalog: Catalog): Promise<Replay | null> {
  if (!catalog.isStandby) return null;
  const what = "the replay of this standby";
  const first = await catalog.read(
    what,
    `SELECT received, pg_sleep(CASE WHEN received > pg_last_wal_replay_lsn() THEN 0.25 ELSE 0 END)
    FROM pg_last_wal_receive_lsn() AS received`,
  );
  if (first === null) return null;
  const rows = await catalog.read(
    what,
    `SELECT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE coalesce(status, 'streaming') = 'streaming') AS is_streaming,
      pg_is_wal_replay_paused() AS is_paused, pg_wal_lsn_diff($1, pg_last_wal_replay_lsn()) AS behind_bytes,
      ${msSince("coalesce(pg_last_xact_replay_timestamp(), pg_postmaster_start_time())")} AS last_commit_ms`,
    [first[0]?.text("received") ?? "0/0"],
  );
  const [row] = rows ?? [];
  if (row === undefined) return null;
  return {
    isStreaming: row.flag("is_streaming"),
    isPaused: row.flag("is_paused"),
    behindBytes: Math.max(0, row.number("behind_bytes")),
    lastCommitMs: row.number("last_commit_ms"),
  };
}

export async function readSlots(catalog: Catalog): Promise<readonly ReplicationSlot[] | null> {
  const rows = await catalog.read(
    "the replication slots",
    `SELECT slot_name, active, wal_status = 'lost' AS is_lost, pg_wal_lsn_diff(${walEnd(catalog)}, restart_lsn) AS kept_bytes
    FROM pg_replication_slots ORDER BY kept_bytes DESC NULLS LAST`,
  );
  return (
    rows?.map((row) => ({
      name: row.name("slot_name"),
      isActive: row.flag("active"),
      isLost: row.flag("is_lost"),
      keptBytes: Math.max(0, row.number("kept_bytes")),
    })) ?? null
  );
}
