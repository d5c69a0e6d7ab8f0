// Recognizes the temporary tables that the bot accepts, those with ON COMMIT DROP, and the DDL on them.

import type { SqlName, SqlStatement } from "../../../core/sql/statements.ts";
import type { RangeVar } from "./nodes.ts";
import { ofType, type Visit } from "./tree.ts";
import { readNodes } from "./value-flow.ts";

/** The table that the statement creates, if it ends with the transaction. */
export function findDroppedOnCommit(root: Visit | undefined): RangeVar | undefined {
  let table: RangeVar | undefined;
  if (root?.type === "CreateStmt" && root.node.oncommit === "ONCOMMIT_DROP") table = root.node.relation;
  if (root?.type === "CreateTableAsStmt" && root.node.into?.onCommit === "ONCOMMIT_DROP") table = root.node.into.rel;

  return table?.relpersistence === "t" && table.schemaname === undefined ? table : undefined;
}

export function describeTemporary(root: Visit): Pick<SqlStatement, "temporary"> {
  return findDroppedOnCommit(root) === undefined ? {} : { temporary: "creates" };
}

const changingCommands = ["CREATE INDEX", "ALTER TABLE", "DROP TABLE", "ANALYZE"];

/** Only a table's owner can change it, and that of a temporary one is the login. */
export function markTemporaryChanges(statements: readonly SqlStatement[]): readonly SqlStatement[] {
  const created = new Set<string | undefined>();
  const isCreated = ({ schema, name }: SqlName): boolean => schema === null && created.has(name);

  return statements.map((statement) => {
    const { temporary, command, defines, maintenance } = statement;
    if (temporary === "creates") created.add(defines[0]?.name);

    const tables = [...defines, ...(maintenance?.relations ?? [])];
    const isChange = changingCommands.includes(command) && tables.length > 0 && tables.every(isCreated);
    return isChange ? { ...statement, temporary: "changes" } : statement;
  });
}

/** Under another name it could hide an existing table, which the card would then describe. */
export function renamesTemporary({ temporary, text }: SqlStatement): boolean {
  if (temporary !== "changes") return false;
  return ofType(readNodes(text), "RenameStmt").some(({ node }) => node.renameType === "OBJECT_TABLE");
}
