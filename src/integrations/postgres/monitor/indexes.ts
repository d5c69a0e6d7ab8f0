// Reads the invalid indexes on which no session works.

import type { InvalidIndex } from "../../../core/sql/database-state.ts";
import type { Catalog } from "./catalog.ts";

/**
 * REINDEX and DROP INDEX CONCURRENTLY keep a lock on the index, and CREATE INDEX reports its progress.
 * The index of a partitioned table is invalid on purpose, until each partition has its own.
 */
const invalidQuery = `
SELECT indexrelid::regclass AS name, indrelid::regclass AS table_name, indisunique
FROM pg_index JOIN pg_class ON oid = indexrelid
WHERE NOT indisvalid AND relkind = 'i'
  AND NOT EXISTS (SELECT FROM pg_stat_progress_create_index
    WHERE datname = current_database() AND coalesce(index_relid, 0) IN (0, indexrelid) AND coalesce(relid, indrelid) = indrelid)
  AND NOT EXISTS (SELECT FROM pg_locks JOIN pg_database d ON d.oid = database
    WHERE datname = current_database() AND relation = indexrelid AND mode = 'ShareUpdateExclusiveLock')
ORDER BY indisunique DESC, indexrelid`;

/** A standby does not know what its primary is building. */
export async function readInvalidIndexes(catalog: Catalog): Promise<readonly InvalidIndex[] | null> {
  const rows = catalog.isStandby ? null : await catalog.read("the indexes", invalidQuery);
  return (
    rows?.map((row) => ({
      name: row.name("name"),
      table: row.name("table_name"),
      isUnique: row.flag("indisunique"),
    })) ?? null
  );
}
