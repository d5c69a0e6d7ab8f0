// Sorts one statement as a read, a write or DDL, and collects what it touches.

import { distinct } from "../../../core/lists.ts";
import type { SqlName, SqlStatement, SqlWrite } from "../../../core/sql/statements.ts";
import { describeBlock } from "./block-ddl.ts";
import { commandName, isDdlStatement, isWriteStatement } from "./commands.ts";
import { lostData } from "./data-loss.ts";
import { definedRelations, hasCascade } from "./ddl-locks.ts";
import { takesLock, writesUncounted } from "./functions.ts";
import { findLocks } from "./locks.ts";
import { describeMaintenance } from "./maintenance.ts";
import { fieldNames, functionNames, operatorNames, typeNames } from "./names.ts";
import { readRelations, writesOf } from "./relations.ts";
import { describeTemporary } from "./temporary.ts";
import { isOptionOn, type NodeType, ofType, relationName, type Visit } from "./tree.ts";

const explainable: readonly NodeType[] = ["SelectStmt", "InsertStmt", "UpdateStmt", "DeleteStmt", "MergeStmt"];
const uncountedWrites: readonly NodeType[] = ["TruncateStmt", "CallStmt", "RefreshMatViewStmt"];

/** They run code that the text does not show as SQL, or make later statements run it. */
const withCode: readonly NodeType[] = [
  "DoStmt",
  "CallStmt",
  "RefreshMatViewStmt",
  "CreateFunctionStmt",
  "CreateTrigStmt",
  "CreateEventTrigStmt",
  "RuleStmt",
  "CreateExtensionStmt",
  "AlterExtensionStmt",
  "CreateCastStmt",
  "DefineStmt",
];

/** `visits` are all nodes under `root`, of a statement that is not refused. */
export function describeStatement(root: Visit, visits: readonly Visit[]): Omit<SqlStatement, "text" | "line"> {
  const running = runningNodes(root, visits);
  const writes = distinct(running.flatMap(writesOf));
  const explained = visits.find(({ parent, field }) => parent?.type === "ExplainStmt" && field === "query");
  const main = explained ?? root;
  const parameters = ofType(root.type === "CreateFunctionStmt" ? [] : visits, "ParamRef");
  return {
    command: [root, ...(explained === undefined ? [] : [explained])].map(commandName).join(" "),
    ...sort(running, writes),
    writes,
    ...(explained !== undefined && !running.includes(explained) && describeExplained(visits)),
    setColumns: distinct(ofType(running, "ResTarget").flatMap(setColumn)),
    reads: distinct(readRelations(visits).map(({ node }) => relationName(node))),
    defines: distinct(running.flatMap(definedRelations)),
    lostData: distinct(running.flatMap(lostData)),
    functions: distinct(visits.flatMap(functionNames)),
    fields: distinct(visits.flatMap(fieldNames)),
    operators: distinct(visits.flatMap(operatorNames)),
    types: distinct(visits.flatMap(typeNames)),
    parameters: distinct(parameters.map(({ node }) => node.number ?? 0)).toSorted((a, b) => a - b),
    hasReturning: "returningClause" in main.node,
    hasCascade: running.some(hasCascade),
    hasHiddenCode: running.some(({ type }) => withCode.includes(type)),
    canExplain: explainable.includes(root.type),
    locks: findLocks(visits, running),
    ...describeMaintenance(root),
    ...describeBlock(root),
    ...describeTemporary(root),
  };
}

function describeExplained(visits: readonly Visit[]): Pick<SqlStatement, "explainedWrite"> {
  const writes = distinct(visits.flatMap(writesOf));
  if (writes.length === 0 || sort(visits, writes).kind !== "write") return {};
  return { explainedWrite: { writes, setColumns: distinct(ofType(visits, "ResTarget").flatMap(setColumn)) } };
}

const setColumn = ({ node, parent, field }: Visit<"ResTarget">): readonly string[] =>
  node.name === undefined || parent?.type === "SelectStmt" || field === "cols" ? [] : [node.name];

/** Leaves out what is only explained, and the bodies that a definition stores for later. */
function runningNodes(root: Visit, visits: readonly Visit[]): readonly Visit[] {
  if (root.type === "ExplainStmt" && !isOptionOn(root.node.options, "analyze")) return [root];
  const stored = new Set<Visit | null>();
  for (const visit of visits) {
    const { parent, field } = visit;
    const isBody = field === "sql_body" || (parent?.type === "RuleStmt" && field === "actions");
    if (isBody || stored.has(parent)) stored.add(visit);
  }
  return visits.filter((visit) => !stored.has(visit));
}

function sort(running: readonly Visit[], writes: readonly SqlWrite[]): Pick<SqlStatement, "kind" | "uncountable"> {
  const ddl = running.find(isDdlStatement);
  if (ddl !== undefined) return { kind: "ddl", uncountable: commandName(ddl) };
  if (writes.some(({ relation }) => isCatalog(relation)))
    return { kind: "ddl", uncountable: "a write to a system catalog" };
  const uncounted = running.find(({ type }) => uncountedWrites.includes(type));
  if (uncounted !== undefined) return { kind: "write", uncountable: commandName(uncounted) };
  const called = running.flatMap((visit) => [...functionNames(visit).map(({ name }) => name), ...fieldNames(visit)]);
  // For a row that is written, nextval() does what a column's default would do.
  const fillsRows = writes.some(({ operation }) => operation === "insert" || operation === "update");
  const writer = called.find((name) => writesUncounted(name) && !(name === "nextval" && fillsRows));
  if (writer !== undefined) return { kind: "write", uncountable: `${writer}()` };
  const isWrite = running.some((visit) => isWriteStatement(visit) || visit.type === "LockingClause");
  return { kind: isWrite || called.some(takesLock) ? "write" : "read", uncountable: null };
}

/** The server looks in pg_catalog first, and leaves these schemas out of the statistics that count rows. */
const isCatalog = ({ schema, name }: SqlName): boolean =>
  schema === null ? name.startsWith("pg_") : schema.startsWith("pg_") || schema === "information_schema";
