// Finds what the CASCADE of a statement has dropped, although its plan did not name it.

import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { select } from "../inspect/catalog.ts";
import { readCascaded, readNames } from "../inspect/preview/dependents.ts";
import { findNamedDrops } from "../inspect/preview/index.ts";
import type { Notice, Session } from "../port.ts";
import { readCounts, subtractCounts } from "../write/count.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import { type Committed, readCommitted } from "./committed.ts";

/** Call it right after the statement, with the notices that it raised. It needs `search_path = pg_catalog`. */
export type CascadeCheck = (notices: readonly Notice[]) => Promise<RollbackCause | null>;

export const toCascadeCause = (names: readonly string[]): RollbackCause | null =>
  names.length === 0 ? null : { kind: "cascade", names: [...new Set(names)].toSorted() };

const splitKeys = `(SELECT key, split_part(key, ' ', 1)::regclass::oid, split_part(key, ' ', 2)::oid,
  split_part(key, ' ', 3)::int FROM unnest($1::text[]) key) keys (key, catalog, id, sub)`;

/** Call it right before the statement. */
export async function watchDrop(
  transaction: Transaction,
  write: Write,
  statement: SqlStatement,
): Promise<CascadeCheck> {
  const { session } = transaction;
  // The lookups leave savepoints open, and the rest of the write must run in none.
  await transaction.query("SAVEPOINT lookups");
  const roots = await findNamedDrops(session, statement, transaction.schemas);
  await transaction.query("RELEASE lookups");

  const countsBefore = await readCounts(transaction);
  const expected = (await readCascaded(session, roots)).map(({ key }) => key);
  const isFirst = statement === write.statements[0];
  const goneBefore = isFirst ? [] : await readCommitted(transaction, write, (committed) => listGone(committed, roots));

  return async (notices) => {
    // The server raises a notice for whatever CASCADE takes, and in its own language for what IF EXISTS skips.
    if (notices.every(({ message }) => message.endsWith(", skipping"))) return null;
    if (subtractCounts(await readCounts(transaction), countsBefore).size === 0) return null;
    if (!(await hasDropped(session, roots))) return { kind: "cascade", names: [] };
    if (isRefusal(goneBefore)) return refuseUnchecked(goneBefore);

    // Only the write knows what its earlier statements made dependent, and only others know what came while it waited.
    const taken = await readCommitted(transaction, write, async (committed) => [
      ...(await readNames(committed.session, expected)),
      ...(await listGone(committed, roots)).filter((name) => !goneBefore.includes(name)),
    ]);
    if (isRefusal(taken)) return refuseUnchecked(taken);

    const planned = new Set(write.sql.preview?.cascade);
    return toCascadeCause(taken.filter((name) => !planned.has(name)));
  };
}

export const refuseUnchecked = ({ message }: Refusal): RollbackCause => ({
  kind: "refused",
  message: `The bot could not check what CASCADE dropped. ${message}`,
});

const unlockedQuery = `SELECT key FROM ${splitKeys} WHERE (catalog, id) NOT IN (
  SELECT coalesce(classid, 'pg_class'::regclass::oid), coalesce(objid, relation) FROM pg_locks
  WHERE pid = pg_backend_pid() AND locktype IN ('relation', 'object') AND mode = 'AccessExclusiveLock')`;

/** False if the bot can't look such objects up, or if another took the name while the statement waited. */
async function hasDropped(session: Session, roots: readonly string[]): Promise<boolean> {
  return roots.length > 0 && (await select(session, unlockedQuery, roots)).length === 0;
}

/** The committed dependents of `roots` that the write has dropped so far, in the words of a plan. */
async function listGone({ session, isOpen }: Committed, roots: readonly string[]): Promise<readonly string[]> {
  const cascaded = await readCascaded(session, roots);
  const query = `SELECT key FROM ${splitKeys} WHERE EXISTS (
    SELECT FROM pg_depend d WHERE (classid, objid, objsubid) = (catalog, id, sub) AND ${isOpen("d.xmax")})`;
  const keys = cascaded.map(({ key }) => key);
  const gone = new Set((await select<{ key: string }>(session, query, keys)).map(({ key }) => key));
  return cascaded.filter(({ key }) => gone.has(key)).map(({ name }) => name);
}
