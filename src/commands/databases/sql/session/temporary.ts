// Refuses a temporary table that has the name of an existing one.

import { type Refusal, refuse } from "../../../../core/refusal.ts";
import type { SqlInspection } from "../../../../core/sql/inspection.ts";
import type { SqlStatement } from "../../../../core/sql/statements.ts";

/** The card would describe the existing table, while the statements use the temporary one. */
export function checkTemporaryNames(statements: readonly SqlStatement[], { tables }: SqlInspection): Refusal | null {
  // The inspection puts the schema before each name that the catalog has.
  const isNew = ({ defines }: SqlStatement): boolean => tables.some(({ name }) => name === defines[0]?.name);
  const hiding = statements.find((statement) => statement.temporary === "creates" && !isNew(statement));
  if (hiding === undefined) return null;

  const message = `The temporary table at line ${hiding.line} has the name of an existing table or view.`;
  return refuse("sql-refused", message, "Give it another name.");
}
