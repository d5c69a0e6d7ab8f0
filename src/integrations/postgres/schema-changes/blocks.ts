// Watches the DO blocks of a script: whether one changes nothing, may take rows back, or takes anything by CASCADE.

import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { SchemaComparison } from "../../../core/sql/schema-changes.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { type Counts, readCounts, subtractCounts } from "../write/count.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import { type BlockCascade, judgeBlockCascade, watchBlockCascade } from "./block-cascade.ts";

type Send = Transaction["queryAsLogin"];

export interface BlockWatch {
  send(block: SqlStatement, ...sent: Parameters<Send>): ReturnType<Send>;
  /** The lines of those that changed nothing. `counts` are the transaction's. */
  listIdle(comparison: SchemaComparison, counts: Counts): readonly number[];
  /** The lines of those that wrote rows and have an exception handler. The server counts rows that one took back too. */
  listCatching(): readonly number[];
  /** Null if no CASCADE of theirs can have taken anything. */
  findCascade(comparison: SchemaComparison): RollbackCause | null;
}

const handler = /(?<!RAISE\s+)\bEXCEPTION\b/i;

/** Rows in a temporary table end with the transaction. */
const hasLastingRows = (counts: Counts): boolean =>
  [...counts.values()].some(({ isCatalog, table }) => !isCatalog && !table.startsWith("pg_temp"));

export function watchBlocks(transaction: Transaction, write: Write, send: Send): BlockWatch {
  const blocks: { readonly line: number; readonly hasWritten: boolean }[] = [];
  const catching: number[] = [];
  const cascades: BlockCascade[] = [];

  const count = async (): Promise<Counts> => {
    await transaction.useCatalog();
    return readCounts(transaction);
  };

  return {
    async send(block, text, options) {
      const before = await count();
      const checkCascade = await watchBlockCascade(transaction, write, block);
      const result = await send(text, options);
      const written = subtractCounts(await count(), before);

      cascades.push(await checkCascade(written));
      blocks.push({ line: block.line, hasWritten: written.size > 0 });
      if (hasLastingRows(written) && handler.test(block.text)) catching.push(block.line);
      return result;
    },

    listCatching: () => catching,

    listIdle(comparison, counts) {
      // A block also writes to the catalog if it sets what is set already, or catches its own error.
      const idle = hasChanged(comparison, counts) ? blocks.filter(({ hasWritten }) => !hasWritten) : blocks;
      return idle.map(({ line }) => line);
    },

    findCascade: (comparison) => cascades.flatMap((found) => judgeBlockCascade(found, comparison) ?? [])[0] ?? null,
  };
}

function hasChanged(comparison: SchemaComparison, counts: Counts): boolean {
  if (comparison.kind === "unknown" || hasLastingRows(counts)) return true;
  return comparison.changes.length + comparison.otherCatalogs.length > 0;
}
