// Finds the objects that a transaction has dropped with something that they depend on, as CASCADE does.

import type { Refusal } from "../../../core/refusal.ts";
import { select } from "../inspect/catalog.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import { readCommitted } from "./committed.ts";

/** A committed row of pg_depend that the transaction has deleted. */
interface Dependency {
  /** Its `deptype`. */
  readonly kind: string;
  readonly object: string;
  readonly target: string;
  readonly isObjectGone: boolean;
  readonly isTargetGone: boolean;
  /** The object is a column, and its whole table is gone. */
  readonly isTableGone: boolean;
}

export interface LostDependents {
  readonly names: readonly string[];
  /** How many committed rows of pg_depend the transaction has deleted or replaced. */
  readonly deletedRows: number;
}

const nameSql = (address: string): string => `(SELECT regexp_replace(type, '^.* (column|constraint)$', '\\1')
  || ' ' || identity FROM pg_identify_object(${address}))`;

const candidatesQuery = (isDeleted: string): string => `SELECT ctid AS place, deptype AS kind,
  classid, objid, objsubid, ${nameSql("classid, objid, objsubid")} AS object,
  refclassid, refobjid, refobjsubid, ${nameSql("refclassid, refobjid, refobjsubid")} AS target
FROM pg_depend d WHERE ${isDeleted}`;

/** These functions see the present under any isolation, and return null for what is gone. */
const isGone = (catalog: string, id: string, column: string): string => `CASE WHEN ${column} > 0
  THEN has_column_privilege(${id}, ${column}::int2, 'SELECT') IS NULL
  ELSE (pg_identify_object(${catalog}, ${id}, 0)).identity IS NULL END`;

/** The transaction still sees the rows that other open transactions have deleted. */
const deletedQuery = `SELECT kind, object, target, ${isGone("classid", "objid", "objsubid")} AS "isObjectGone",
  ${isGone("refclassid", "refobjid", "refobjsubid")} AS "isTargetGone",
  objsubid > 0 AND ${isGone("classid", "objid", "0")} AS "isTableGone"
FROM json_to_recordset(($1::text[])[1]::json) AS old (place tid, kind text, object text, target text,
  classid oid, objid oid, objsubid int, refclassid oid, refobjid oid, refobjsubid int)
WHERE NOT EXISTS (SELECT FROM pg_depend WHERE ctid = place)`;

/** It needs `search_path = pg_catalog`. */
export function readLostDependents(transaction: Transaction, write: Write): Promise<LostDependents | Refusal> {
  return readCommitted(transaction, write, async ({ session, isOpen }) => {
    const candidates = await select<unknown>(session, candidatesQuery(isOpen("d.xmax")));
    const deleted = await select<Dependency>(transaction.session, deletedQuery, [JSON.stringify(candidates)]);
    return { names: listTaken(deleted), deletedRows: deleted.length };
  });
}

/** Source: “pg_depend” in PostgreSQL's manual. Only a normal dependency needs CASCADE. */
const isNormal = ({ kind }: Dependency): boolean => kind === "n";
const isInternal = ({ kind }: Dependency): boolean => kind === "i" || kind === "e";

function listTaken(deleted: readonly Dependency[]): readonly string[] {
  const broken = deleted.filter(({ isObjectGone, isTargetGone }) => isObjectGone && isTargetGone);

  // Such as the view of a rule, or the extension of a function.
  const wholes = new Map(broken.filter(isInternal).map(({ object, target }) => [object, target]));
  const findWhole = (object: string): string => {
    const whole = wholes.get(object);
    return whole === undefined ? object : findWhole(whole);
  };

  // Such as a table's columns and foreign keys, which go with it anyway.
  const automatic = broken.filter((one) => one.isTableGone || !(isNormal(one) || isInternal(one)));
  const goneAnyway = new Set(automatic.map(({ object }) => object));

  return broken
    .filter((one) => isNormal(one) && !goneAnyway.has(one.object) && findWhole(one.object) !== findWhole(one.target))
    .map(({ object }) => findWhole(object))
    .filter((whole) => !goneAnyway.has(whole));
}
