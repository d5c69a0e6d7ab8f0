// Reads a PostgreSQL server's usage so far: CPU time of all its processes (from Linux), commits and bytes written.
import pg from "pg";
import { parentOf, treeCpuMicros } from "./processes.ts";

export interface DatabaseUse {
  /** 0 where there is no /proc. */
  readonly cpuMicros: number;
  readonly commits: number;
  /** Of tables and indexes. */
  readonly sizeBytes: number;
  readonly walBytes: number;
}

const asked = `SELECT pg_backend_pid() AS pid, pg_database_size(current_database())::float8 AS size,
  pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0')::float8 AS wal,
  (SELECT xact_commit::float8 FROM pg_stat_database WHERE datname = current_database()) AS commits`;

export async function databaseUse(url: string): Promise<DatabaseUse> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    const { rows } = await client.query<{ pid: number; size: number; wal: number; commits: number }>(asked);
    const [row] = rows;
    if (row === undefined) throw new Error("the database told nothing of itself");
    const postmaster = parentOf(row.pid);
    const cpuMicros = postmaster === null ? 0 : treeCpuMicros(postmaster);
    return { cpuMicros, commits: row.commits, sizeBytes: row.size, walBytes: row.wal };
  } finally {
    await client.end();
  }
}
