// Reads the catalog's rows that a transaction has written, and those that it has replaced or deleted.
// The server marks each row with its writer's id, so other sessions' work stays out, and no other row is sent.
// Event triggers would tell of the changes too, but only a superuser can create them.

import { mebibyte } from "../../../core/files/read-limited.ts";
import type { Session } from "../port.ts";
import type { Committed } from "./committed.ts";
import type { Source } from "./sources.ts";

export interface CatalogRow {
  readonly source: Source;
  /** Of its object, as from `objectKey`. */
  readonly key: string;
  /** Such as “view public.totals”. */
  readonly object: string;
  /** The key of the object with which it comes and goes, such as a column's table. */
  readonly partOf: string | null;
  /** The key of an index's table. */
  readonly indexOf: string | null;
  /** A hash for each of the source's aspects. It is empty where there is no value. */
  readonly hashes: readonly string[];
  readonly position: string;
  readonly deletedBy: string;
}

const limits = { maxRows: 200_000, maxBytes: 64 * mebibyte, beyondLimit: "skip" } as const;

/** A stored expression also says where in its statement it stood. */
const hashSql = (value: string): string =>
  `coalesce(hashtextextended(regexp_replace((${value})::text, ':(location|stmt_location|stmt_len) -?[0-9]+', '', 'g'), 0)::text, '')`;

/** OFFSET keeps the planner from computing anything for other rows. */
const rowsQuery = ({ catalog, address, aspects, where = "true" }: Source, isWritten: string): string => `
WITH written (catalog, id, sub, hashes, position, deleted_by) AS MATERIALIZED (
  SELECT ${address}, concat_ws(' ', ${Object.values(aspects).map(hashSql).join()}), position, deleted_by
  FROM (SELECT *, tableoid, ctid AS position, xmax AS deleted_by, to_jsonb(c) AS j
    FROM ${catalog} c WHERE ${isWritten} AND ${where} OFFSET 0) c)
SELECT concat_ws(' ', catalog::regclass, id, sub), regexp_replace(o.type, '^.* (column|constraint)$', '\\1') || ' ' || o.identity,
  CASE WHEN sub > 0 THEN concat_ws(' ', 'pg_class', id, 0) ELSE coalesce(
    (SELECT concat_ws(' ', refclassid::regclass, refobjid, refobjsubid) FROM pg_depend
      WHERE (classid, objid, objsubid) = (catalog, id, 0) AND deptype IN ('i', 'e', 'P') ORDER BY deptype DESC LIMIT 1),
    (SELECT concat_ws(' ', 'pg_class', conrelid, conkey[1]) FROM pg_constraint
      WHERE (tableoid, oid) = (catalog, id) AND contype = 'n' AND conrelid <> 0)) END,
  (SELECT concat_ws(' ', 'pg_class', indrelid, 0) FROM pg_index WHERE catalog = 'pg_class'::regclass AND indexrelid = id),
  hashes, position, deleted_by
FROM written, pg_identify_object(catalog, id, sub) o
WHERE o.identity IS NOT NULL AND coalesce(o.schema, '') !~ '^pg_(toast|temp)'`;

/** Null if there are too many. */
async function readRows(session: Session, source: Source, isWritten: string): Promise<readonly CatalogRow[] | null> {
  const { rows, cutBy } = await session.query(rowsQuery(source, isWritten), limits);
  if (cutBy !== null) return null;

  return rows.map(([key, object, partOf = null, indexOf = null, hashes, position, deletedBy]) => ({
    source,
    key: key ?? "",
    object: object ?? "",
    partOf,
    indexOf,
    hashes: (hashes ?? "").split(" "),
    position: position ?? "",
    deletedBy: deletedBy ?? "",
  }));
}

/** A transaction sees no uncommitted rows but its own. */
export function readNewRows(own: Session, { isOpen }: Committed, source: Source): ReturnType<typeof readRows> {
  return readRows(own, source, isOpen("c.xmin"));
}

/**
 * Another open transaction may be replacing rows too, but the write still sees those. If that one commits meanwhile,
 * it is no longer open. Under a stricter isolation the write misses newer rows, so the locks are asked too.
 */
const ownDeletionsQuery = (catalog: string, isOpen: Committed["isOpen"]): string => `
SELECT place FROM unnest($1::tid[], $2::xid[]) old (place, deleted_by)
WHERE NOT EXISTS (SELECT FROM ${catalog} WHERE ctid = place) AND ${isOpen("deleted_by")} AND deleted_by <> ALL (ARRAY(
  SELECT transactionid FROM pg_locks WHERE transactionid IS NOT NULL AND mode = 'ExclusiveLock' AND pid <> pg_backend_pid()))`;

export async function readOldRows(own: Session, committed: Committed, source: Source): ReturnType<typeof readRows> {
  const candidates = await readRows(committed.session, source, committed.isOpen("c.xmax"));
  if (candidates === null || candidates.length === 0) return candidates;

  const positions = candidates.map(({ position }) => `"${position}"`);
  const values = [`{${positions.join()}}`, `{${candidates.map(({ deletedBy }) => deletedBy).join()}}`];
  const { rows } = await own.query(ownDeletionsQuery(source.catalog, committed.isOpen), { ...limits, values });
  const deleted = new Set(rows.map(([position]) => position));
  return candidates.filter(({ position }) => deleted.has(position));
}
