// Reads from the catalog by which keys a table can be divided, and what else could change its rows.

import { select, type Trigger } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";

export interface BatchTable {
  readonly name: string;
  /** As `relkind`. */
  readonly kind: string;
  /** Its own oid, and those of its partitions or children. */
  readonly ids: readonly string[];
  /** The names of all tables that share rows with it, and its own. */
  readonly family: readonly string[];
  readonly rows: number;
  /** As `ev_type`. */
  readonly ruleEvents: readonly string[];
  /** The columns to which its own foreign keys point. */
  readonly selfReferenced: readonly string[];
  /** Those that run before the update of a row. */
  readonly triggers: readonly Pick<Trigger, "language" | "source" | "arguments">[];
  /** The primary key first, then the shortest. */
  readonly keys: readonly { readonly columns: readonly string[]; readonly ordering: string }[];
}

/** Their text reads back to the same value, and PostgreSQL's own operators order them. */
const keyTypes = "{int2,int4,int8,numeric,text,varchar,bpchar,uuid,bytea,bool,inet,date,time,timestamp,timestamptz}";

const keys = `
SELECT array_agg(attname ORDER BY place) AS columns,
  c.oid || ' ' || string_agg(concat_ws('/', attnum, atttypid, attcollation), ' ' ORDER BY place) AS ordering
FROM pg_index, generate_series(0, indnkeyatts - 1) place, pg_attribute, pg_type t, pg_opclass o
WHERE indrelid = c.oid AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
  AND (attrelid, attnum) = (c.oid, indkey[place]) AND t.oid = atttypid AND o.oid = indclass[place]
GROUP BY indexrelid, indisprimary
HAVING bool_and(attnotnull AND attgenerated = '' AND opcdefault AND attcollation = indcollation[place]
  AND has_column_privilege(c.oid, attnum, 'SELECT')
  AND (typtype = 'e' OR ARRAY[t.oid, typbasetype] && '${keyTypes}'::regtype[]::oid[])
  AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'n' AND NOT convalidated AND attnum = ANY (conkey)))
ORDER BY indisprimary DESC, count(*), 1`;

/** 19 has the bits of `tgtype` for a row, before, and update. */
const triggers = `
SELECT DISTINCT lanname AS language, prosrc AS source, encode(tgargs, 'escape') AS arguments
FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid JOIN pg_language l ON l.oid = prolang
WHERE tgrelid IN (TABLE below) AND tgenabled <> 'D' AND tgtype & 19 = 19`;

const tableQuery = `
WITH RECURSIVE own (id) AS (SELECT to_regclass(($1::text[])[1])::oid),
  below (id) AS (TABLE own UNION SELECT inhrelid FROM pg_inherits JOIN below ON inhparent = id),
  above (id) AS (TABLE own UNION SELECT inhparent FROM pg_inherits JOIN above ON inhrelid = id)
SELECT c.oid::regclass AS name, relkind AS kind, ARRAY(TABLE below) AS ids,
  ARRAY(TABLE below UNION TABLE above)::regclass[] AS family,
  (SELECT coalesce(sum(greatest(reltuples, 0)), 0) FROM pg_class WHERE oid IN (TABLE below) AND relkind = 'r') AS rows,
  ARRAY(SELECT ev_type FROM pg_rewrite WHERE ev_class = c.oid AND ev_enabled <> 'D') AS "ruleEvents",
  ARRAY(SELECT attname FROM pg_constraint JOIN pg_attribute ON attrelid = confrelid AND attnum = ANY (confkey)
    WHERE conrelid IN (TABLE below) AND confrelid IN (TABLE below)) AS "selfReferenced",
  ARRAY(SELECT to_json(item) FROM (${triggers}) item) AS triggers, ARRAY(SELECT to_json(item) FROM (${keys}) item) AS keys
FROM pg_class c JOIN own ON c.oid = id`;

/** It needs `search_path = pg_catalog`, so the name needs its schema. */
export async function readTable(session: Session, name: string): Promise<BatchTable | undefined> {
  return (await select<BatchTable>(session, tableQuery, [name]))[0];
}
