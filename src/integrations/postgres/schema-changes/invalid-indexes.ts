// Finds the invalid indexes that a script leaves. IF NOT EXISTS, or a guard in a block, takes one for built.

import type { SqlStatement } from "../../../core/sql/statements.ts";
import { select } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";

interface InvalidIndex {
  readonly name: string;
  readonly bareName: string;
  readonly isPartitioned: boolean;
  /** The transaction holds a lock of DDL on it or its table. */
  readonly isLocked: boolean;
  /** It holds the lock of CREATE INDEX on a table of its schema, in which an index's name is unique. */
  readonly isInBuildSchema: boolean;
}

export interface InvalidIndexes {
  /** The script asks for them, and has not built them. */
  readonly skipped: readonly string[];
  readonly others: readonly string[];
}

const invalidQuery = `WITH locks AS MATERIALIZED (
  SELECT relation, mode FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation'
    AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock'))
SELECT format('%I.%I', nspname, relname) AS name, relname AS "bareName", relkind = 'I' AS "isPartitioned",
  EXISTS (SELECT FROM locks WHERE relation IN (indexrelid, indrelid)) AS "isLocked",
  relnamespace IN (SELECT t.relnamespace FROM locks JOIN pg_class t ON t.oid = relation WHERE mode = 'ShareLock') AS "isInBuildSchema"
FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_namespace n ON n.oid = relnamespace
WHERE NOT indisvalid ORDER BY 1`;

export async function findInvalidIndexes(
  session: Session,
  statements: readonly SqlStatement[],
): Promise<InvalidIndexes> {
  const invalid = await select<InvalidIndex>(session, invalidQuery);
  const skipped = invalid.filter((index) => statements.some((statement) => asksFor(statement, index)));
  const others = invalid.filter((index) => index.isLocked && !skipped.includes(index));
  return { skipped: skipped.map(({ name }) => name), others: others.map(({ name }) => name) };
}

const createIndex =
  /\bCREATE\s+(?:UNIQUE\s+)?INDEX\s+(?:IF\s+NOT\s+EXISTS\s+)?(?:"((?:[^"]|"")+)"|([\p{L}\p{N}_$]+))/giu;

function asksFor({ command, text, optionalIndex }: SqlStatement, index: InvalidIndex): boolean {
  // Such an index is meant to be invalid until those of all partitions are attached.
  if (index.isPartitioned && /\bON\s+ONLY\b/i.test(text)) return false;
  if (command !== "DO") return optionalIndex === index.bareName && index.isInBuildSchema;

  // A guard can skip the statement, which then takes no lock. So only the block's text tells.
  const names = [...text.matchAll(createIndex)].map(
    ([, quoted, plain]) => quoted?.replaceAll('""', '"') ?? plain?.toLowerCase(),
  );
  return names.includes(index.bareName);
}
