// Lists what the text of statements does to which table.

import type { SqlTable } from "./input.ts";
import type { SqlName, SqlStatement } from "./statements.ts";

export interface TableUse extends Pick<SqlTable, "operation" | "lacksWhere"> {
  readonly relation: SqlName;
  readonly statement: SqlStatement;
}

export function listTableUses(statements: readonly SqlStatement[]): readonly TableUse[] {
  return statements.flatMap((statement) =>
    [
      ...statement.writes.map(({ relation, operation, everyRow }) => ({
        relation,
        // Each action of a MERGE is listed by itself.
        operation: operation === "merge" ? ("select" as const) : operation,
        ...(everyRow !== null && { lacksWhere: true as const }),
      })),
      ...statement.defines.map((relation) => ({ relation, operation: ddlOperation(statement.command) })),
      ...statement.reads.map((relation) => ({ relation, operation: "select" as const })),
    ].map((use) => ({ ...use, statement })),
  );
}

/** Only what holds data counts as dropped. */
function ddlOperation(command: string): SqlTable["operation"] {
  if (/^DROP (?:TABLE|MATERIALIZED VIEW|SEQUENCE)$/.test(command)) return "drop";
  return /^(?:CREATE .*(?:TABLE|VIEW|SEQUENCE)|SELECT INTO)/.test(command) ? "create" : "alter";
}

export const formatSqlName = ({ schema, name }: SqlName): string => (schema === null ? name : `${schema}.${name}`);

/** The table as the text names it. */
export const toSqlTable = ({ relation, operation, lacksWhere }: TableUse): SqlTable => ({
  name: formatSqlName(relation),
  operation,
  ...(lacksWhere && { lacksWhere }),
});
