// Judges the CASCADE of a DO block by the catalog. A block can turn notices off, and a server may translate them.
// A plan names nothing that a block drops, and the catalog does not tell what it dropped by name. So any dependent counts.

import { isRefusal } from "../../../core/refusal.ts";
import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { SchemaChange, SchemaComparison } from "../../../core/sql/schema-changes.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Counts } from "../write/count.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import { refuseUnchecked } from "./cascade.ts";
import { type LostDependents, readLostDependents } from "./lost-dependents.ts";
import { watchLinkedTables } from "./truncate.ts";

export type BlockCascade =
  | { readonly kind: "none" }
  /** It removed dependencies that the script itself had made, which no other connection sees. */
  | { readonly kind: "unseen" }
  | { readonly kind: "stopped"; readonly cause: RollbackCause };

/** `written` are the block's counts. It needs `search_path = pg_catalog`. */
type Check = (written: Counts) => Promise<BlockCascade>;

const none: BlockCascade = { kind: "none" };
const nothingLost: LostDependents = { names: [], deletedRows: 0 };

/** That of a foreign key drops nothing. */
const ownCascade = /(?<!\bON\s+(?:DELETE|UPDATE)\s+)\bCASCADE\b/i;

/** Call it right before the block, with `search_path = pg_catalog`. */
export async function watchBlockCascade(transaction: Transaction, write: Write, block: SqlStatement): Promise<Check> {
  // The requester can't rewrite a function that the block calls.
  // The approvers of a plan without a preview agreed to whatever CASCADE reaches.
  if (!ownCascade.test(block.text) || write.sql.preview === undefined) return async () => none;

  const before = block === write.statements[0] ? nothingLost : await readLostDependents(transaction, write);
  const listLinked = /\bTRUNCATE\b/i.test(block.text) ? await watchLinkedTables(transaction) : null;

  return async (written) => {
    const emptied = (await listLinked?.()) ?? [];
    if (emptied.length > 0) return stopForTaking(emptied.map((name) => `the rows of ${name}`));

    const removed = countRemovedDependencies(written);
    if (removed === 0) return none;
    if (isRefusal(before)) return { kind: "stopped", cause: refuseUnchecked(before) };

    const after = await readLostDependents(transaction, write);
    if (isRefusal(after)) return { kind: "stopped", cause: refuseUnchecked(after) };

    const taken = after.names.filter((name) => !before.names.includes(name));
    if (taken.length > 0) return stopForTaking(taken);
    return removed > after.deletedRows - before.deletedRows ? { kind: "unseen" } : none;
  };
}

/** For the end of the script. An unseen dependency is harmless if nothing that existed before is lost. */
export function judgeBlockCascade(found: BlockCascade, comparison: SchemaComparison): RollbackCause | null {
  switch (found.kind) {
    case "none":
      return null;
    case "stopped":
      return found.cause;
    case "unseen":
      return keepsAll(comparison) ? null : { kind: "block-cascade", names: [] };
  }
}

const isKept = ({ kind, aspects }: SchemaChange): boolean =>
  kind === "created" || (kind === "changed" && !aspects.includes("default"));

const keepsAll = (comparison: SchemaComparison): boolean =>
  comparison.kind === "compared" && comparison.otherCatalogs.length === 0 && comparison.changes.every(isKept);

function countRemovedDependencies(written: Counts): number {
  const count = [...written.values()].find(({ table }) => table === "pg_catalog.pg_depend");
  return count === undefined ? 0 : count.deleted + count.updated;
}

function stopForTaking(names: readonly string[]): BlockCascade {
  return { kind: "stopped", cause: { kind: "block-cascade", names: [...new Set(names)].toSorted() } };
}
