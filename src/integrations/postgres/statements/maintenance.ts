// Recognizes the statements that run as maintenance, and corrects their names and locks for CONCURRENTLY and FULL.

import type { VacuumStmt } from "libpg-query";
import type { MaintenanceStatement, SqlStatement } from "../../../core/sql/statements.ts";
import { listedRelations } from "./ddl-locks.ts";
import { lock } from "./locks.ts";
import { as, isOptionOn, relationName, type Visit } from "./tree.ts";

type Described = Partial<Pick<SqlStatement, "maintenance" | "optionalIndex" | "command" | "locks">>;

const concurrentCommands = { "create-index": "CREATE INDEX", "drop-index": "DROP INDEX", reindex: "REINDEX" };

export function describeMaintenance(root: Visit): Described {
  const maintenance = readMaintenance(root);
  if (maintenance === null)
    return root.type === "IndexStmt" && root.node.if_not_exists ? { optionalIndex: root.node.idxname ?? "" } : {};
  const { task, risk, relations } = maintenance;
  if (risk === null || task === "analyze") return { maintenance };
  const isFull = risk === "vacuum-full";
  const mode = isFull ? "ACCESS EXCLUSIVE" : "SHARE UPDATE EXCLUSIVE";
  const command = task === "vacuum" ? `VACUUM${isFull ? " FULL" : ""}` : `${concurrentCommands[task]} CONCURRENTLY`;
  return { maintenance, command, locks: (relations.length > 0 ? relations : [null]).map((one) => lock(one, mode)) };
}

function readMaintenance(root: Visit): MaintenanceStatement | null {
  const { type, node } = root;
  if (type === "VacuumStmt") return readVacuum(node);
  if (type === "ReindexStmt")
    return {
      task: "reindex",
      risk: isOptionOn(node.params, "concurrently") ? "concurrently" : null,
      relations: node.relation === undefined ? [] : [relationName(node.relation)],
      schema: node.kind === "REINDEX_OBJECT_SCHEMA" ? node.name : undefined,
    };
  if (type === "DropStmt" && node.concurrent)
    return { task: "drop-index", risk: "concurrently", relations: listedRelations(root), isOptional: node.missing_ok };
  if (type !== "IndexStmt" || !node.concurrent) return null;
  return {
    task: "create-index",
    risk: "concurrently",
    relations: [relationName(node.relation)],
    newIndex: node.idxname,
    isOptional: node.if_not_exists,
  };
}

function readVacuum({ is_vacuumcmd, options, rels = [] }: VacuumStmt): MaintenanceStatement {
  const relations = rels.map((one) => relationName(as("VacuumRelation", one)?.relation));
  if (!is_vacuumcmd) return { task: "analyze", risk: null, relations };
  const risk = isOptionOn(options, "full") ? "vacuum-full" : "vacuum";
  return { task: "vacuum", risk, relations, alsoAnalyzes: isOptionOn(options, "analyze") };
}
