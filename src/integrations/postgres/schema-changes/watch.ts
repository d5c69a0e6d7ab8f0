// Follows a script with DDL through its transaction, and says before COMMIT what it did to the schema.

import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { SchemaReport } from "../../../core/sql/schema-changes.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Notice } from "../port.ts";
import type { Counts } from "../write/count.ts";
import type { Write } from "../write/reach.ts";
import type { Transaction } from "../write/transaction.ts";
import { watchBlocks } from "./blocks.ts";
import { watchDrop } from "./cascade.ts";
import { compareSchema } from "./compare.ts";
import { findInvalidIndexes } from "./invalid-indexes.ts";
import { watchTruncate } from "./truncate.ts";

type Send = Transaction["queryAsLogin"];

interface Checked {
  readonly kind: "checked";
  /** Absent for a write without DDL or a block. */
  readonly report?: SchemaReport;
}

export interface SchemaWatch {
  /** Sends the statements in place of the function that it wraps. */
  readonly send: Send;
  /** `counts` are the transaction's. It needs `search_path = pg_catalog`. */
  finish(counts: Counts): Promise<Checked | RollbackCause>;
}

/** An event trigger can raise any number. */
const maxNotices = 1_000;

export function watchSchema(transaction: Transaction, write: Write, send: Send): SchemaWatch {
  const { sql, statements } = write;
  if (sql.kind !== "ddl" || sql.batches !== undefined) return { send, finish: async () => ({ kind: "checked" }) };

  // The approvers of a plan without a preview agreed to whatever CASCADE reaches.
  const namesCascades = sql.preview !== undefined;
  const blocks = watchBlocks(transaction, write, send);
  let cause: RollbackCause | null = null;

  const sendCascade = async (statement: SqlStatement, ...[text, options]: Parameters<Send>): ReturnType<Send> => {
    await transaction.useCatalog();
    const watch = statement.command === "TRUNCATE" ? watchTruncate : watchDrop;
    const check = await watch(transaction, write, statement);
    const notices: Notice[] = [];
    const onNotice = (notice: Notice): void => {
      if (notices.length < maxNotices) notices.push(notice);
      options.onNotice?.(notice);
    };
    const result = await send(text, { ...options, onNotice });
    await transaction.useCatalog();
    cause ??= await check(notices);
    return result;
  };

  return {
    send(text, options) {
      const { statement } = options;
      if (statement?.command === "DO") return blocks.send(statement, text, options);
      const isBounded = namesCascades && statement?.hasCascade === true && takesObjects(statement);
      return isBounded ? sendCascade(statement, text, options) : send(text, options);
    },

    async finish(counts) {
      if (cause !== null) return cause;
      const { skipped, others } = await findInvalidIndexes(transaction.session, statements);
      if (skipped.length > 0) return { kind: "invalid-index", names: skipped };

      const comparison = await compareSchema(transaction, write, counts);
      const cascade = blocks.findCascade(comparison);
      if (cascade !== null) return cascade;

      const idleBlocks = blocks.listIdle(comparison, counts);
      const catchingBlocks = blocks.listCatching();
      return { kind: "checked", report: { comparison, idleBlocks, catchingBlocks, invalidIndexes: others } };
    },
  };
}

/** The CASCADE of a REVOKE takes rights, which the result names. */
const takesObjects = ({ command }: SqlStatement): boolean => !/^(?:REVOKE|ALTER DEFAULT)/.test(command);
