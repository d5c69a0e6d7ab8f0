// Lists the types of statements that the bot runs, and names each. A type that is not here is refused.

import { getOwn } from "../../../core/get-own.ts";
import { as, isOptionOn, type NodeType, type Visit } from "./tree.ts";

type Commands = Readonly<Partial<Record<NodeType, string>>>;

/** They read, unless something in them writes. */
const queries: Commands = { SelectStmt: "SELECT", VariableShowStmt: "SHOW", ExplainStmt: "EXPLAIN" };

const writes: Commands = {
  InsertStmt: "INSERT",
  UpdateStmt: "UPDATE",
  DeleteStmt: "DELETE",
  MergeStmt: "MERGE",
  TruncateStmt: "TRUNCATE",
  LockStmt: "LOCK TABLE",
  CallStmt: "CALL",
  RefreshMatViewStmt: "REFRESH MATERIALIZED VIEW",
};

/** `*` stands for the kind of object. */
const ddl: Commands = {
  // The requester writes its body, so a rule against DDL must hold for it too.
  DoStmt: "DO",
  AlterCollationStmt: "ALTER COLLATION",
  AlterDatabaseRefreshCollStmt: "ALTER DATABASE",
  AlterDatabaseSetStmt: "ALTER DATABASE",
  AlterDatabaseStmt: "ALTER DATABASE",
  AlterDefaultPrivilegesStmt: "ALTER DEFAULT PRIVILEGES",
  AlterDomainStmt: "ALTER DOMAIN",
  AlterEnumStmt: "ALTER TYPE",
  AlterEventTrigStmt: "ALTER EVENT TRIGGER",
  AlterExtensionContentsStmt: "ALTER EXTENSION",
  AlterExtensionStmt: "ALTER EXTENSION",
  AlterFdwStmt: "ALTER FOREIGN DATA WRAPPER",
  AlterForeignServerStmt: "ALTER SERVER",
  AlterFunctionStmt: "ALTER *",
  AlterObjectDependsStmt: "ALTER *",
  AlterObjectSchemaStmt: "ALTER *",
  AlterOperatorStmt: "ALTER OPERATOR",
  AlterOpFamilyStmt: "ALTER OPERATOR FAMILY",
  AlterOwnerStmt: "ALTER *",
  AlterPolicyStmt: "ALTER POLICY",
  AlterRoleSetStmt: "ALTER ROLE",
  AlterRoleStmt: "ALTER ROLE",
  AlterSeqStmt: "ALTER SEQUENCE",
  AlterStatsStmt: "ALTER STATISTICS",
  AlterTableMoveAllStmt: "ALTER *",
  AlterTableSpaceOptionsStmt: "ALTER TABLESPACE",
  AlterTableStmt: "ALTER *",
  AlterTSConfigurationStmt: "ALTER TEXT SEARCH CONFIGURATION",
  AlterTSDictionaryStmt: "ALTER TEXT SEARCH DICTIONARY",
  AlterTypeStmt: "ALTER TYPE",
  AlterUserMappingStmt: "ALTER USER MAPPING",
  ClusterStmt: "CLUSTER",
  CommentStmt: "COMMENT",
  CompositeTypeStmt: "CREATE TYPE",
  CreateCastStmt: "CREATE CAST",
  CreateDomainStmt: "CREATE DOMAIN",
  CreateEnumStmt: "CREATE TYPE",
  CreateEventTrigStmt: "CREATE EVENT TRIGGER",
  CreateExtensionStmt: "CREATE EXTENSION",
  CreateFdwStmt: "CREATE FOREIGN DATA WRAPPER",
  CreateForeignServerStmt: "CREATE SERVER",
  CreateForeignTableStmt: "CREATE FOREIGN TABLE",
  CreateFunctionStmt: "CREATE FUNCTION",
  CreateOpClassStmt: "CREATE OPERATOR CLASS",
  CreateOpFamilyStmt: "CREATE OPERATOR FAMILY",
  CreatePolicyStmt: "CREATE POLICY",
  CreateRangeStmt: "CREATE TYPE",
  CreateRoleStmt: "CREATE ROLE",
  CreateSchemaStmt: "CREATE SCHEMA",
  CreateSeqStmt: "CREATE SEQUENCE",
  CreateStatsStmt: "CREATE STATISTICS",
  CreateStmt: "CREATE TABLE",
  CreateTableAsStmt: "CREATE * AS",
  CreateTrigStmt: "CREATE TRIGGER",
  CreateUserMappingStmt: "CREATE USER MAPPING",
  DefineStmt: "CREATE *",
  DropOwnedStmt: "DROP OWNED",
  DropRoleStmt: "DROP ROLE",
  DropStmt: "DROP *",
  DropUserMappingStmt: "DROP USER MAPPING",
  GrantRoleStmt: "GRANT",
  GrantStmt: "GRANT",
  ImportForeignSchemaStmt: "IMPORT FOREIGN SCHEMA",
  IndexStmt: "CREATE INDEX",
  ReassignOwnedStmt: "REASSIGN OWNED",
  ReindexStmt: "REINDEX",
  RenameStmt: "ALTER *",
  RuleStmt: "CREATE RULE",
  SecLabelStmt: "SECURITY LABEL",
  VacuumStmt: "ANALYZE",
  ViewStmt: "CREATE VIEW",
};

/** The parser's names that are not the words of SQL. A part of a table is changed by ALTER TABLE. */
const objectNames: Readonly<Record<string, string>> = {
  ATTRIBUTE: "TYPE",
  COLUMN: "TABLE",
  DOMCONSTRAINT: "DOMAIN",
  FDW: "FOREIGN DATA WRAPPER",
  FOREIGN_SERVER: "SERVER",
  LARGEOBJECT: "LARGE OBJECT",
  MATVIEW: "MATERIALIZED VIEW",
  OPCLASS: "OPERATOR CLASS",
  OPFAMILY: "OPERATOR FAMILY",
  STATISTIC_EXT: "STATISTICS",
  TABCONSTRAINT: "TABLE",
  TSCONFIGURATION: "TEXT SEARCH CONFIGURATION",
  TSDICTIONARY: "TEXT SEARCH DICTIONARY",
  TSPARSER: "TEXT SEARCH PARSER",
  TSTEMPLATE: "TEXT SEARCH TEMPLATE",
};

const commands: Commands = { ...queries, ...writes, ...ddl };

export const isKnownStatement = (type: NodeType): boolean => Object.hasOwn(commands, type);
export const isWriteStatement = ({ type }: Visit): boolean => Object.hasOwn(writes, type);
export const isDdlStatement = (visit: Visit): boolean =>
  Object.hasOwn(ddl, visit.type) || (visit.type === "SelectStmt" && visit.node.intoClause !== undefined);

/** Of the statement's own node. */
export function commandName(visit: Visit): string {
  if (visit.type === "ExplainStmt" && isOptionOn(visit.node.options, "analyze")) return "EXPLAIN ANALYZE";
  if ((visit.type === "GrantStmt" || visit.type === "GrantRoleStmt") && !visit.node.is_grant) return "REVOKE";
  if (visit.type === "CreateFunctionStmt" && visit.node.is_procedure) return "CREATE PROCEDURE";
  if (visit.type === "SelectStmt") {
    const strength = as("LockingClause", visit.node.lockingClause?.[0])?.strength;
    if (visit.node.intoClause !== undefined) return "SELECT INTO";
    if (strength !== undefined) return strength.endsWith("SHARE") ? "SELECT FOR SHARE" : "SELECT FOR UPDATE";
    if (visit.node.valuesLists !== undefined) return "VALUES";
  }
  return (commands[visit.type] ?? visit.type).replace("*", () => objectName(visit));
}

function objectName({ node }: Visit): string {
  const fields: Readonly<Record<string, unknown>> = { ...node };
  const type = fields.renameType ?? fields.removeType ?? fields.objectType ?? fields.objtype ?? fields.kind;
  const name = String(type).replace("OBJECT_", "");
  return getOwn(objectNames, name) ?? name.replaceAll("_", " ");
}
