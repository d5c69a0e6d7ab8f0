// Decides from the text and the catalog whether the rows of a write can be saved, and in which tables.

import type { SqlInput } from "../../../core/sql/input.ts";
import { needsAllRows, setsTenant } from "../../../core/sql/row-security.ts";
import type { ChangedTable, NoUndo, TableShape } from "../../../core/sql/saved-rows.ts";
import type { SqlName, SqlStatement } from "../../../core/sql/statements.ts";
import { lookUpNames } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";
import { loadParser, parse } from "../statements/library.ts";
import { as, relationName } from "../statements/tree.ts";
import { findWritingCode, listSavedColumns, type Operation, type Reference, readTable, type Table } from "./catalog.ts";
import {
  changesChildren,
  findObstacle,
  findOnlyStamps,
  listSetByWrite,
  listSetDuringUndo,
  listUnvalidated,
  type TableWrite,
} from "./obstacles.ts";
import { toStandIn } from "./stand-ins.ts";

export interface PlannedTable {
  readonly shape: TableShape;
  readonly standIn: ChangedTable;
  readonly hasRowSecurity: boolean;
  /** The foreign keys by which a delete changes other rows. */
  readonly cascades: readonly Reference[];
  readonly unvalidated: readonly string[];
  readonly onlyStamps: readonly string[] | null;
}

interface Target {
  readonly statement: SqlStatement;
  readonly relation: SqlName;
  /** The table's name within the statement. */
  readonly alias: string;
  readonly operations: readonly Operation[];
}

export interface SavingPlan {
  readonly kind: "possible";
  /** By id. */
  readonly tables: ReadonlyMap<string, PlannedTable>;
  readonly targets: readonly (Target & { readonly table: string })[];
}

interface Script {
  readonly sql: SqlInput;
  readonly statements: readonly SqlStatement[];
}

const maxTables = 30;
/** The statement of the undo names each of them up to twice, and must fit the parser's limit. */
const maxColumns = 300;

const none = (why: string): NoUndo => ({ kind: "none", why });

/** `path` is the login's `search_path`. */
export async function planSaving(
  session: Session,
  script: Script,
  path: readonly string[],
): Promise<SavingPlan | NoUndo> {
  await loadParser();
  const found = script.statements.flatMap(findTarget);
  const unsupported = found.find((one) => "why" in one);
  if (unsupported !== undefined) return unsupported;
  const named = found.filter((one) => "alias" in one);
  if (named.length === 0) return none("It has no INSERT, UPDATE or DELETE.");
  const { targets, writes } = await followTargets(session, named, path);
  if (targets.length < named.length) return none("One of its tables does not exist.");
  if (writes.length > maxTables || writes.flatMap(({ table }) => table.columns).length > maxColumns)
    return none(`It reaches more than ${maxTables} tables, or more than ${maxColumns} columns.`);
  const [obstacle] = writes.flatMap((write) => findObstacle(write) ?? []);
  if (obstacle !== undefined) return none(obstacle);
  const filtered = findFiltered(script.sql, writes, targets);
  if (filtered !== undefined) return none(`Row security on ${filtered.table.name} may hide rows that it changes.`);
  const code = await findWritingCode(session, script.sql);
  if (code !== undefined) return none(`Hidden code may change other rows: ${code}.`);
  return { kind: "possible", targets, tables: new Map(writes.map((write) => [write.table.id, toPlannedTable(write)])) };
}

/** A cascade passes row security, and the bot's read of its rows does not. A tenant's cascades stay within its rows. */
function findFiltered(
  sql: SqlInput,
  writes: readonly TableWrite[],
  targets: SavingPlan["targets"],
): TableWrite | undefined {
  const secured = writes.filter(({ table }) => table.hasRowSecurity);
  if (needsAllRows(sql)) return secured[0];
  if (setsTenant(sql)) return undefined;
  return secured.find(({ table }) => !targets.some((target) => target.table === table.id));
}

function findTarget(statement: SqlStatement): readonly (Target | NoUndo)[] {
  const { text, command, writes, locks } = statement;
  if (locks.some(({ blocks }) => blocks === "everything")) return [none("Its lock keeps the bot from the old rows.")];
  if (writes.length === 0) return [];
  const parsed = parse(text);
  const root = "message" in parsed ? undefined : parsed[0]?.stmt;
  const node = as("InsertStmt", root) ?? as("UpdateStmt", root) ?? as("DeleteStmt", root);
  const queries = (node?.withClause?.ctes ?? []).map((query) => as("CommonTableExpr", query)?.ctequery);
  if (node === undefined || queries.some((query) => as("SelectStmt", query) === undefined))
    return [none(`The bot saves no rows of ${/^(?:MERGE|EXPLAIN)/.test(command) ? command : "a write inside WITH"}.`)];
  const relation = relationName(node.relation);
  const operations = (["insert", "update", "delete"] as const).filter((one) =>
    writes.some(({ operation }) => operation === one),
  );
  return [{ statement, relation, operations, alias: node.relation?.alias?.aliasname ?? relation.name }];
}

async function followTargets(session: Session, named: readonly Target[], path: readonly string[]) {
  const writes = new Map<string, TableWrite>();
  const add = async (id: string, operations: readonly Operation[], columns: readonly string[]) => {
    const table = writes.get(id)?.table ?? (await readTable(session, id));
    if (table === undefined) return undefined;
    const write = writes.get(table.id) ?? { table, operations: new Set(), setColumns: new Set() };
    const startsCascades = operations.includes("delete") && !write.operations.has("delete");
    writes.set(table.id, write);
    for (const operation of operations) write.operations.add(operation);
    for (const column of operations.includes("update") ? columns : []) write.setColumns.add(column);
    for (const cascade of startsCascades ? listCascades(table) : [])
      if (writes.size <= maxTables)
        await add(cascade.table, [cascade.onDelete === "c" ? "delete" : "update"], cascade.columns);
    return table.id;
  };
  const relations = named.map(({ relation }) => relation);
  const find = await lookUpNames(session, path, relations);
  const targets: SavingPlan["targets"][number][] = [];
  for (const target of named) {
    const [id = "0"] = find("relation", target.relation);
    const table = await add(id, target.operations, target.statement.setColumns);
    if (table !== undefined) targets.push({ ...target, table });
  }
  return { targets, writes: [...writes.values()] };
}

const listCascades = ({ references }: Table): readonly Reference[] =>
  references.filter(({ onDelete }) => changesChildren(onDelete));

function toPlannedTable(write: TableWrite): PlannedTable {
  const { table, operations } = write;
  const { id, name, key, hasRowSecurity } = table;
  const shape = {
    id,
    name,
    columns: listSavedColumns(table),
    key: key ?? [],
    notRestored: listSetDuringUndo(write),
    setColumns: listSetByWrite(write),
  };
  return {
    shape,
    standIn: toStandIn(shape, operations),
    hasRowSecurity,
    cascades: operations.has("delete") ? listCascades(table) : [],
    unvalidated: listUnvalidated(write),
    onlyStamps: findOnlyStamps(write),
  };
}
