// Finds the first node of a statement that the bot does not run.

import type { Node, TransactionStmtKind } from "libpg-query";
import { isKnownStatement } from "./commands.ts";
import { refusedFunction } from "./functions.ts";
import { fieldNames } from "./names.ts";
import { isPasswordOption } from "./passwords.ts";
import { type Refused, reasons } from "./reasons.ts";
import { findDroppedOnCommit } from "./temporary.ts";
import { as, isOptionOn, type NodeType, nameParts, type Visit } from "./tree.ts";

const byType: Readonly<Partial<Record<NodeType, Refused>>> = {
  ConstraintsSetStmt: ["SET CONSTRAINTS", reasons.constraints],
  DiscardStmt: ["DISCARD", reasons.session],
  LoadStmt: ["LOAD", reasons.session],
  ListenStmt: ["LISTEN", reasons.notify],
  UnlistenStmt: ["UNLISTEN", reasons.notify],
  NotifyStmt: ["NOTIFY", reasons.notify],
  PrepareStmt: ["PREPARE", reasons.prepared],
  ExecuteStmt: ["EXECUTE", reasons.prepared],
  DeallocateStmt: ["DEALLOCATE", reasons.prepared],
  DeclareCursorStmt: ["DECLARE", reasons.cursor],
  FetchStmt: ["FETCH or MOVE", reasons.cursor],
  ClosePortalStmt: ["CLOSE", reasons.cursor],
  CurrentOfExpr: ["WHERE CURRENT OF", reasons.cursor],
  CopyStmt: ["COPY", reasons.copy],
  AlterSystemStmt: ["ALTER SYSTEM", reasons.noTransaction],
  CreatedbStmt: ["CREATE DATABASE", reasons.noTransaction],
  DropdbStmt: ["DROP DATABASE", reasons.noTransaction],
  CreateTableSpaceStmt: ["CREATE TABLESPACE", reasons.noTransaction],
  DropTableSpaceStmt: ["DROP TABLESPACE", reasons.noTransaction],
  CheckPointStmt: ["CHECKPOINT", reasons.server],
  CreateSubscriptionStmt: ["CREATE SUBSCRIPTION", reasons.replication],
  AlterSubscriptionStmt: ["ALTER SUBSCRIPTION", reasons.replication],
  DropSubscriptionStmt: ["DROP SUBSCRIPTION", reasons.replication],
  CreatePublicationStmt: ["CREATE PUBLICATION", reasons.replication],
  AlterPublicationStmt: ["ALTER PUBLICATION", reasons.replication],
  CreateAmStmt: ["CREATE ACCESS METHOD", reasons.unknown],
  CreatePLangStmt: ["CREATE LANGUAGE", reasons.unknown],
  CreateTransformStmt: ["CREATE TRANSFORM", reasons.unknown],
};

const transactionNames: Readonly<Partial<Record<TransactionStmtKind, string>>> = {
  TRANS_STMT_START: "START TRANSACTION",
  TRANS_STMT_PREPARE: "PREPARE TRANSACTION",
};

/** Parts of statements, whatever their names say. */
const clauses: readonly NodeType[] = ["ReturnStmt", "ReplicaIdentityStmt", "VariableSetStmt"];

/** Every node is checked, also under EXPLAIN and in a definition, where it would run later. */
export function findRefused(visits: readonly Visit[]): Refused | null {
  const droppedOnCommit = findDroppedOnCommit(visits[0]);
  for (const visit of visits.filter(({ node }) => node !== droppedOnCommit)) {
    const found =
      byType[visit.type] ??
      changesSession(visit) ??
      needsNoTransaction(visit) ??
      callsRefused(visit) ??
      reachesOutside(visit) ??
      isUnknown(visit);
    if (found !== null) return found;
  }
  return null;
}

function isUnknown({ type, parent }: Visit): Refused | null {
  const isStatement = parent === null || (type.endsWith("Stmt") && !clauses.includes(type));
  return isStatement && !isKnownStatement(type) ? [type, reasons.unknown] : null;
}

function changesSession({ type, node, parent, field }: Visit): Refused | null {
  switch (type) {
    case "TransactionStmt": {
      const kind = node.kind ?? "TRANS_STMT_BEGIN";
      return [transactionNames[kind] ?? kind.replace("TRANS_STMT_", "").replace("_", " "), reasons.transaction];
    }
    case "VariableSetStmt":
      if (parent === null) return [node.kind?.startsWith("VAR_RESET") ? "RESET" : "SET", reasons.setting];
      // As a clause it is a default of a role, a database or a function.
      return node.name?.toLowerCase() === "track_counts" ? ["Setting track_counts", reasons.statistics] : null;
    case "RangeVar":
      // A rule of this view calls set_config().
      if (node.relname === "pg_settings" && parent?.type === "UpdateStmt" && field === "relation")
        return ["UPDATE pg_settings", reasons.setting];
      return node.relpersistence === "t" || isTemporarySchema(node.schemaname) ? temporary : null;
    case "String":
      return parent?.type !== "ColumnRef" && isTemporarySchema(node.sval) ? temporary : null;
    default:
      return null;
  }
}

const temporary: Refused = ["A temporary object", reasons.temporary];
const isTemporarySchema = (name = ""): boolean => /^pg_temp(_\d+)?$/.test(name);

function needsNoTransaction({ type, node, parent }: Visit): Refused | null {
  switch (type) {
    case "IndexStmt":
      return node.concurrent && parent !== null ? ["CONCURRENTLY in CREATE SCHEMA", reasons.concurrently] : null;
    case "DropStmt":
      return node.concurrent && (node.objects?.length !== 1 || node.behavior === "DROP_CASCADE")
        ? ["This DROP INDEX CONCURRENTLY", reasons.oneIndex]
        : null;
    case "PartitionCmd":
      return node.concurrent ? ["DETACH PARTITION CONCURRENTLY", reasons.concurrently] : null;
    case "ReindexStmt":
      if (node.kind === "REINDEX_OBJECT_SYSTEM") return ["REINDEX SYSTEM", reasons.noTransaction];
      return node.relation || isOptionOn(node.params, "concurrently")
        ? null
        : ["REINDEX of a schema or database", reasons.allIndexes];
    case "ClusterStmt":
      return node.relation === undefined ? ["CLUSTER without a table", reasons.noTransaction] : null;
    case "AlterDatabaseStmt":
      return node.options?.some((option) => as("DefElem", option)?.defname === "tablespace")
        ? ["ALTER DATABASE SET TABLESPACE", reasons.noTransaction]
        : null;
    default:
      return null;
  }
}

const isString = (node: Node | undefined): boolean =>
  as("A_Const", as("TypeCast", node)?.arg ?? node)?.sval !== undefined;

function callsRefused(visit: Visit): Refused | null {
  const call = visit.type === "FuncCall" ? visit.node : undefined;
  for (const name of call === undefined ? fieldNames(visit) : nameParts(call.funcname).slice(-1)) {
    if (name === "crypt" && isString(call?.args?.[0])) return ["The password in crypt()", reasons.password];
    const reason = refusedFunction(name, call?.args?.length ?? 1);
    if (reason !== null) return [`${name}()`, reason];
  }
  return null;
}

function reachesOutside({ type, node, parent }: Visit): Refused | null {
  if (type === "DropStmt" && node.removeType === "OBJECT_PUBLICATION") return ["DROP PUBLICATION", reasons.replication];
  if (type !== "DefElem" || node.arg === undefined) return null;
  const { defname = "", arg } = node;
  if (isPasswordOption(defname, as("String", arg)?.sval)) return ["A password", reasons.password];
  // With these options of file_fdw, a SELECT does what COPY does.
  if (defname === "program" || defname === "filename") return [`The option ${defname}`, reasons.files];
  const language = defname === "language" && parent?.type === "CreateFunctionStmt" ? as("String", arg)?.sval : "";
  return language === "c" || language === "internal" ? [`LANGUAGE ${language}`, reasons.files] : null;
}
