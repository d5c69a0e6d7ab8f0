// Finds the relations that a statement reads and writes.

import type { MergeStmt, Node, RangeVar, WithClause } from "libpg-query";
import type { SqlWrite } from "../../../core/sql/statements.ts";
import { everyRow } from "./conditions.ts";
import { as, ofType, relationName, type Visit } from "./tree.ts";

export function writesOf({ type, node }: Visit): readonly SqlWrite[] {
  switch (type) {
    case "InsertStmt": {
      const isUpsert = node.onConflictClause?.action === "ONCONFLICT_UPDATE";
      return [write(node.relation, "insert"), ...(isUpsert ? [write(node.relation, "update")] : [])];
    }
    case "UpdateStmt":
      return [write(node.relation, "update", everyRow(node.whereClause, node.relation))];
    case "DeleteStmt":
      return [write(node.relation, "delete", everyRow(node.whereClause, node.relation))];
    case "MergeStmt":
      return [write(node.relation, "merge"), ...mergeActions(node)];
    case "TruncateStmt":
      return (node.relations ?? []).map((relation) => write(as("RangeVar", relation), "truncate"));
    default:
      return [];
  }
}

function write(relation: RangeVar | undefined, operation: SqlWrite["operation"], all?: SqlWrite["everyRow"]): SqlWrite {
  return { relation: relationName(relation), operation, everyRow: all ?? null };
}

function mergeActions({ relation, joinCondition, mergeWhenClauses = [] }: MergeStmt): readonly SqlWrite[] {
  const joined = everyRow(joinCondition, relation);
  return mergeWhenClauses.flatMap((clause) => {
    const { commandType, matchKind, condition } = as("MergeWhenClause", clause) ?? {};
    if (commandType === "CMD_NOTHING") return [];
    if (commandType === "CMD_INSERT") return [write(relation, "insert")];
    const isNarrowed = everyRow(condition, relation) === null;
    // WHEN NOT MATCHED BY SOURCE reaches all rows but the joined ones.
    const all = matchKind === "MERGE_WHEN_MATCHED" ? joined : everyRow(condition, relation);
    return [write(relation, commandType === "CMD_DELETE" ? "delete" : "update", isNarrowed ? null : all)];
  });
}

const fromFields = ["fromClause", "usingClause", "sourceRelation", "larg", "rarg"];

/** Those in FROM and its like, but for the names of WITH queries. */
export function readRelations(visits: readonly Visit[]): readonly Visit<"RangeVar">[] {
  return ofType(visits, "RangeVar").filter(
    (visit) => (fromFields.includes(visit.field) || visit.parent?.type === "RangeTableSample") && !isWithQuery(visit),
  );
}

/** Without RECURSIVE, a WITH query sees only those before it: `WITH t AS (TABLE t)` reads the table. */
function isWithQuery(relation: Visit<"RangeVar">): boolean {
  if (relation.node.schemaname !== undefined) return false;
  for (let child: Visit = relation; child.parent !== null; child = child.parent) {
    const clause = "withClause" in child.parent.node ? child.parent.node.withClause : undefined;
    const index = clause === undefined ? undefined : queryIndexes(clause).get(relation.node.relname);
    if (clause === undefined || index === undefined) continue;
    if (clause.recursive || child.type !== "CommonTableExpr") return true;
    if (index < (queryIndexes(clause).get(child.node.ctename) ?? 0)) return true;
  }
  return false;
}

const indexes = new WeakMap<WithClause, ReadonlyMap<string | undefined, number>>();

function queryIndexes(clause: WithClause): ReadonlyMap<string | undefined, number> {
  const entry = (query: Node, index: number) => [as("CommonTableExpr", query)?.ctename, index] as const;
  const found = indexes.get(clause) ?? new Map((clause.ctes ?? []).map(entry));
  indexes.set(clause, found);
  return found;
}

/** Those whose rows FOR UPDATE or FOR SHARE locks. It reaches into subqueries in FROM, and into no others. */
export function rowLockedRelations(visits: readonly Visit[]): ReadonlySet<Visit> {
  const reach = new Map<Visit | null, "all" | ReadonlySet<string | undefined>>();
  const locked = new Set<Visit>();
  for (const visit of visits) {
    const { type, node, parent, field } = visit;
    const isInFrom = parent?.type === "SelectStmt" ? field === "fromClause" : field !== "quals" && field !== "args";
    const above = isInFrom ? reach.get(parent) : undefined;
    const covers = (name: string | undefined) => above === "all" || above?.has(name) === true;
    if (type === "RangeVar" && covers(node.alias?.aliasname ?? node.relname)) locked.add(visit);
    if (type === "RangeSubselect" && covers(node.alias?.aliasname)) reach.set(visit, "all");
    if ((type === "JoinExpr" || type === "RangeTableSample") && above !== undefined) reach.set(visit, above);
    if (type === "SelectStmt") reach.set(visit, above === "all" ? above : lockedNames(node.lockingClause ?? []));
  }
  return locked;
}

function lockedNames(clauses: readonly Node[]): "all" | ReadonlySet<string | undefined> {
  const lists = clauses.map((clause) => as("LockingClause", clause)?.lockedRels);
  if (lists.includes(undefined)) return "all";
  return new Set(lists.flatMap((list = []) => list.map((relation) => as("RangeVar", relation)?.relname)));
}
