// Finds tables and columns that a statement needs, and that neither the catalog nor the script has.

import type { SqlName, SqlStatement } from "../../../../core/sql/statements.ts";
import { formatSqlName } from "../../../../core/sql/table-uses.ts";
import type { RangeVar } from "../../statements/nodes.ts";
import { as, nameParts, ofType, relationName, toName, type Visit } from "../../statements/tree.ts";
import { type Failure, findColumn, findTable, lookUp, type Script } from "./script.ts";

/** A statement, and all nodes of its tree. */
export interface Parsed {
  readonly statement: SqlStatement;
  readonly root: Visit;
  readonly visits: readonly Visit[];
}

/** The ends of the names that the server chooses for indexes, sequences and constraints. */
const chosenName = /_(pkey|f?key|idx|seq|excl|check|not_null)\d*$/;

export const isSurelyMissing = ({ words }: Script, name: string): boolean =>
  words.size === 0 || (!words.has(name) && !chosenName.test(name));

export const missing = (why: string): Failure => ({ why, hint: "Check its spelling." });

/** The relation that it creates, unless that is an index. */
export function createdRelation({ type, node }: Visit): RangeVar | undefined {
  if (type === "CreateStmt") return node.relation;
  if (type === "CreateForeignTableStmt") return node.base?.relation;
  if (type === "CreateTableAsStmt") return node.into?.rel;
  if (type === "SelectStmt") return node.intoClause?.rel;
  if (type === "ViewStmt") return node.view;
  if (type === "CompositeTypeStmt") return node.typevar;
  return type === "CreateSeqStmt" ? node.sequence : undefined;
}

export async function checkNames(script: Script, parsed: Parsed): Promise<Failure | null> {
  for (const name of neededTables(parsed))
    if (isSurelyMissing(script, name.name) && (await lookUp(script, name)) === null)
      return { why: `there is no ${formatSqlName(name)}`, hint: "Check its spelling, and write its schema." };
  const added = ofType(parsed.visits, "ColumnDef").map(({ node }) => node.colname);
  for (const [relation, names] of parsed.visits.flatMap(neededColumns)) {
    const unknown = names.filter((name) => name && !added.includes(name) && isSurelyMissing(script, name));
    const table = unknown.length === 0 ? null : await findTable(script, relation);
    // A replaced view can get columns by `*`.
    if (table === null || (table.kind === "v" && script.words.has(relation.name))) continue;
    const name = unknown.find((one) => findColumn(script, table, one) === undefined);
    if (name !== undefined) return missing(`${table.name} has no column ${name}`);
  }
  return null;
}

function neededTables({ statement, root, visits }: Parsed): readonly SqlName[] {
  const isOptional = "missing_ok" in root.node && root.node.missing_ok;
  const mayBeSkipped = ofType(visits, "AlterTableCmd").some(({ node }) => node.missing_ok);
  if (isOptional || /^(CreateSchemaStmt|RuleStmt|CreateFunctionStmt)$/.test(root.type)) return [];
  const created = visits.map((visit) => createdRelation(visit)?.relname);
  const { defines, reads, writes, locks } = statement;
  const others = [...writes, ...(mayBeSkipped ? [] : locks)].flatMap(({ relation }) => relation ?? []);
  return [...defines, ...reads, ...others].filter(({ name }) => !created.includes(name));
}

const onColumn = /^AT_(ColumnDefault|(Set|Drop)NotNull|AlterColumnType|SetStatistics|SetStorage|\w+Identity)$/;

type Needed = readonly [SqlName, readonly (string | undefined)[]];

function neededColumns({ type, node, parent }: Visit): readonly Needed[] {
  const of = (relation: RangeVar | undefined, names: Needed[1]): Needed => [relationName(relation), names];
  if (type === "ResTarget" && parent?.type === "UpdateStmt")
    return parent.node.targetList?.some((one) => as("ResTarget", one) === node)
      ? [of(parent.node.relation, [node.name])]
      : [];
  if (type === "InsertStmt") return [of(node.relation, node.cols?.map((one) => as("ResTarget", one)?.name) ?? [])];
  if (type === "IndexElem" && parent?.type === "IndexStmt") return [of(parent.node.relation, [node.name])];
  if (type === "RenameStmt" && node.renameType === "OBJECT_COLUMN") return [of(node.relation, [node.subname])];
  if (type === "CommentStmt" && node.objtype === "OBJECT_COLUMN") {
    const parts = nameParts(as("List", node.object)?.items);
    return [[toName(parts.slice(0, -1)), parts.slice(-1)]];
  }
  if (type !== "AlterTableCmd" || parent?.type !== "AlterTableStmt") return [];
  if (onColumn.test(node.subtype ?? "")) return [of(parent.node.relation, [node.name])];
  const { keys, fk_attrs, pktable, pk_attrs } = as("Constraint", node.def) ?? {};
  return [of(parent.node.relation, nameParts(keys ?? fk_attrs)), of(pktable, nameParts(pk_attrs))];
}
