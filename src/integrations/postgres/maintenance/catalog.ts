// Reads the tables and indexes that maintenance works on. It takes no lock on them, as `pg_partition_tree` would.

import { mebibyte } from "../../../core/files/read-limited.ts";
import type { MaintenanceStart } from "../../../core/sql/maintenance.ts";
import type { MaintenanceStatement } from "../../../core/sql/statements.ts";
import type { Transaction } from "../write/transaction.ts";

export interface Relation {
  readonly name: string;
  /** Without quotes or schema. */
  readonly bareName: string;
  /** `pg_class.relkind`. */
  readonly kind: string;
  readonly file: string;
  /** The statement names it, its table or its partitioned parent. Otherwise it is an index beside those. */
  readonly isTarget: boolean;
  readonly isValid: boolean;
  /** By a command, since the start. */
  readonly isVacuumed: boolean;
  readonly isAnalyzed: boolean;
}

const relationsQuery = `WITH RECURSIVE targets AS (
  SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE CASE WHEN $2 THEN relkind IN ('r', 'm') AND nspname !~ '^(pg_|information_schema$)' AND nspname = coalesce($3, nspname)
    ELSE format('%I.%I', nspname, relname) IN (SELECT json_array_elements_text($1)) END
  UNION SELECT c.oid FROM targets t JOIN pg_inherits ON inhparent = t.oid JOIN pg_class c ON c.oid = inhrelid
  WHERE relispartition
), found AS (
  SELECT oid, true AS is_target FROM targets
  UNION ALL SELECT indexrelid, true FROM pg_index JOIN targets t ON t.oid = indrelid
  UNION ALL SELECT other.indexrelid, false FROM targets t JOIN pg_index i ON i.indexrelid = t.oid JOIN pg_index other USING (indrelid)
  UNION ALL SELECT indexrelid, false FROM targets JOIN pg_class USING (oid) JOIN pg_index ON indrelid = reltoastrelid
  WHERE NOT indisvalid
)
SELECT format('%I.%I', nspname, relname), relname, relkind, pg_relation_filenode(c.oid), is_target, indisvalid,
  extract(epoch FROM pg_stat_get_last_vacuum_time(c.oid)) >= $4, extract(epoch FROM pg_stat_get_last_analyze_time(c.oid)) >= $4
FROM (SELECT oid, bool_or(is_target) AS is_target FROM found GROUP BY oid) f JOIN pg_class c USING (oid)
  JOIN pg_namespace n ON n.oid = relnamespace LEFT JOIN pg_index ON indexrelid = c.oid ORDER BY 1`;

const limits = { maxRows: 200_000, maxBytes: 32 * mebibyte };

export async function readRelations(
  transaction: Transaction,
  { relations: named, schema }: MaintenanceStatement,
  { relations, at }: Pick<MaintenanceStart, "relations" | "at">,
): Promise<readonly Relation[]> {
  const values = [JSON.stringify(relations), String(named.length === 0), schema ?? null, at];
  const { rows } = await transaction.query(relationsQuery, { ...limits, values });
  return rows.map(([name, bareName, kind, file, isTarget, isValid, isVacuumed, isAnalyzed]) => ({
    name: name ?? "",
    bareName: bareName ?? "",
    kind: kind ?? "",
    file: file ?? "",
    isTarget: isTarget === "t",
    isValid: isValid !== "f",
    isVacuumed: isVacuumed === "t",
    isAnalyzed: isAnalyzed === "t",
  }));
}
