// Watches the DO blocks of a script: whether one changes nothing, may take rows back, or takes anything by CASCADE.

import type { SchemaComparison } from "../../../core/sql/schema-changes.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { reportsCascade } from "../notices.ts";
import type { Notice } from "../port.ts";
import { type Counts, readCounts, subtractCounts } from "../write/count.ts";
import type { Transaction } from "../write/transaction.ts";

type Send = Transaction["queryAsLogin"];

export interface BlockWatch {
  send(block: SqlStatement, ...sent: Parameters<Send>): ReturnType<Send>;
  /** The lines of those that changed nothing. `counts` are the transaction's. */
  listIdle(comparison: SchemaComparison, counts: Counts): readonly number[];
  /** The lines of those that wrote rows and have an exception handler. The server counts rows that one took back too. */
  listCatching(): readonly number[];
  /** A plan names nothing that a block drops, so whatever its CASCADE takes is more. */
  hasCascaded(comparison: SchemaComparison): boolean;
}

const handler = /(?<!RAISE\s+)\bEXCEPTION\b/i;

/** Rows in a temporary table end with the transaction. */
const hasLastingRows = (counts: Counts): boolean =>
  [...counts.values()].some(({ isCatalog, table }) => !isCatalog && !table.startsWith("pg_temp"));

export function watchBlocks(transaction: Transaction, send: Send): BlockWatch {
  const blocks: { readonly line: number; readonly hasWritten: boolean }[] = [];
  const catching: number[] = [];
  let isCascadeReported = false;

  const count = async (): Promise<Counts> => {
    await transaction.useCatalog();
    return readCounts(transaction);
  };

  return {
    async send(block, text, options) {
      // Only the server knows what a block drops by name, and it tells the rest in a notice.
      // The requester can't rewrite a function that the block calls.
      const hasOwnCascade = /\bCASCADE\b/i.test(block.text);
      const onNotice = (notice: Notice): void => {
        isCascadeReported ||= hasOwnCascade && reportsCascade(notice);
        options.onNotice?.(notice);
      };

      const before = await count();
      const result = await send(text, { ...options, onNotice });
      const written = subtractCounts(await count(), before);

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

    hasCascaded(comparison) {
      // It may have taken only what the script itself created.
      const hasOnlyCreated =
        comparison.kind === "compared" && comparison.changes.every(({ kind }) => kind === "created");
      return isCascadeReported && !hasOnlyCreated;
    },
  };
}

function hasChanged(comparison: SchemaComparison, counts: Counts): boolean {
  if (comparison.kind === "unknown" || hasLastingRows(counts)) return true;
  return comparison.changes.length + comparison.otherCatalogs.length > 0;
}
