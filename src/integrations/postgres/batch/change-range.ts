// Sends the approved statement for one range, and checks that code moves no row out of that range.

import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { type Ran, runStatements, type Script } from "../write/statements.ts";
import type { Transaction } from "../write/transaction.ts";
import type { BoundSql } from "./range.ts";

interface RangeChange {
  readonly statement: SqlStatement;
  /** Its text, open for a further condition. */
  readonly start: string;
  readonly condition: BoundSql;
}

/** `rows` are those of the statement itself. */
export async function changeRange(
  transaction: Transaction,
  script: Script,
  { statement, start, condition }: RangeChange,
): Promise<(Ran & { readonly rows: number }) | RollbackCause> {
  const { values } = condition;
  const mayMove = statement.command === "UPDATE" && script.sql.hiddenCode !== undefined;
  const plain = start + condition.text;
  const text = mayMove
    ? `WITH batch (stays) AS (${plain} RETURNING ${condition.text})
      SELECT pg_catalog.count(*), pg_catalog.bool_and(stays) FROM batch`
    : plain;
  const ran = await runStatements(transaction, {
    ...script,
    sql: { ...script.sql, values, otherKinds: ["read"], maxRows: 1 },
    statements: [{ ...statement, text, parameters: values.map((_, index) => index + 1) }],
  });
  if (ran.kind !== "ran") return ran;
  const [rows = ran.tags[0]?.split(" ")[1], stays] = ran.returned[0]?.rows[0] ?? [];
  if (stays === "f")
    return { kind: "refused", message: "A trigger changed the key of a row, which could then change twice." };
  return { ...ran, returned: [], rows: Number(rows) };
}
