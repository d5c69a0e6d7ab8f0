// Reads how near the sequences are to their own end, or to the end of the type of a column that they fill.

import type { SequenceUse } from "../../../core/sql/database-state.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Catalog, Row } from "./catalog.ts";

/** Each takes a place in the server's lock table, which by default has about 6,400 for all sessions. */
const maxRead = 1_000;
/** At a million values a second, these last thirty years. */
const endless = "1e15";

/** A default that computes, such as `nextval(…) % 100`, may fit. `pg_get_expr` would wait for the table's lock. */
const narrowestColumns = `
SELECT DISTINCT ON (seqrelid) seqrelid, attrelid, attname, atttypid, CASE attlen WHEN 2 THEN 32767 ELSE 2147483647 END AS type_max
FROM (
  SELECT objid, refobjid, refobjsubid FROM pg_depend
  WHERE classid = 'pg_class'::regclass AND refclassid = classid AND deptype IN ('a', 'i')
  UNION ALL SELECT refobjid, adrelid, adnum FROM pg_depend JOIN pg_attrdef ON oid = objid
  WHERE classid = 'pg_attrdef'::regclass AND refclassid = 'pg_class'::regclass AND adbin::text NOT LIKE '%OPEXPR%'
) uses (seqrelid, attrelid, attnum)
JOIN pg_sequence USING (seqrelid) JOIN pg_attribute USING (attrelid, attnum) JOIN pg_type ON pg_type.oid = atttypid
WHERE typoutput IN ('int2out'::regproc, 'int4out'::regproc) ORDER BY seqrelid, attlen, attrelid`;

/** A standby can't read an unlogged sequence. */
const sequencesQuery = `
WITH ends AS (
  SELECT *, seqstart::numeric AS first, CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END AS own_last,
    CASE WHEN seqincrement > 0 THEN least(seqmax, type_max) ELSE greatest(seqmin, -type_max - 1) END::numeric AS last
  FROM pg_sequence LEFT JOIN (${narrowestColumns}) narrowest USING (seqrelid) JOIN pg_class ON oid = seqrelid
  WHERE relpersistence = 'p' OR relpersistence = 'u' AND NOT pg_is_in_recovery()),
chosen AS (
  SELECT *, CASE WHEN NOT has_sequence_privilege(seqrelid, 'SELECT, USAGE') THEN 'right'
    WHEN seqrelid IN (SELECT relation FROM pg_locks JOIN pg_database d ON d.oid = database
      WHERE datname = current_database() AND mode IN ('ShareRowExclusiveLock', 'AccessExclusiveLock')) THEN 'lock'
    WHEN row_number() OVER (ORDER BY (last - first) / seqincrement, seqrelid) > ${maxRead} THEN 'number' END AS obstacle
  FROM ends WHERE NOT seqcycle OR last <> own_last),
found AS MATERIALIZED (SELECT *, CASE WHEN obstacle IS NULL THEN pg_sequence_last_value(seqrelid) END AS value FROM chosen)
SELECT seqrelid::regclass AS name, relnamespace::regnamespace AS schema, obstacle, quote_ident(current_user) AS login,
  CASE WHEN last IN (type_max, -type_max - 1) THEN attrelid::regclass || '.' || quote_ident(attname) END AS column_name,
  atttypid::regtype AS column_type, greatest(0, div(last - value, seqincrement)) AS values_left,
  (value - first) / nullif(last - first, 0) AS share
FROM found WHERE value IS NOT NULL OR obstacle IS NOT NULL AND (last - first) / seqincrement < ${endless}`;

export async function readSequences(catalog: Catalog): Promise<readonly SequenceUse[] | null> {
  const rows = await catalog.read("the sequences", sequencesQuery);
  if (rows === null) return null;
  const byObstacle = Map.groupBy(rows, (row) => row.text("obstacle"));
  for (const [obstacle, unread] of byObstacle) {
    if (obstacle === null) continue;
    catalog.unseen.push(
      `The bot can't see what is left of ${counted(unread.length, "sequence")}. ${explain(obstacle, unread)}`,
    );
  }
  return (byObstacle.get(null) ?? []).map(toSequence);
}

function explain(obstacle: string, unread: readonly Row[]): string {
  if (obstacle === "lock") return "DDL holds or awaits a lock there.";
  if (obstacle === "number") return `It reads only the ${maxRead} shortest.`;
  const schemas = [...new Set(unread.map((row) => row.name("schema")))].slice(0, 5).join(", ");
  return `Admin: GRANT SELECT ON ALL SEQUENCES IN SCHEMA ${schemas} TO ${unread[0]?.name("login")}`;
}

function toSequence(row: Row): SequenceUse {
  const left = row.number("values_left");
  return {
    name: row.name("name"),
    column: row.text("column_name") === null ? null : { name: row.name("column_name"), type: row.name("column_type") },
    left,
    share: left === 0 ? 1 : row.number("share"),
  };
}
