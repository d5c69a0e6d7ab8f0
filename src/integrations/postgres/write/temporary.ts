// Lets what runs as the owner use a temporary table, which belongs to the login.

import { quoteName } from "../../../core/sql/quote-name.ts";
import type { SqlSession } from "../../../core/sql/session.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Transaction } from "./transaction.ts";

/** Call it after each statement. */
export async function shareTemporaryTable(
  transaction: Transaction,
  statement: SqlStatement | undefined,
  { owner, asOwner }: SqlSession,
): Promise<void> {
  const table = statement?.temporary === "creates" ? statement.defines[0] : undefined;
  if (table === undefined || owner === undefined || asOwner) return;

  await transaction.query(`GRANT ALL ON pg_temp.${quoteName(table.name)} TO ${quoteName(owner)}`);
  // Those of its serial columns.
  await transaction.query(`GRANT ALL ON ALL SEQUENCES IN SCHEMA pg_temp TO ${quoteName(owner)}`);
}
