// Tells what maintenance did, from the catalog before and after it.

import type { MaintenanceResult } from "../../../core/sql/database-maintenance.ts";
import type { MaintenanceStart } from "../../../core/sql/maintenance.ts";
import type { MaintenanceStatement } from "../../../core/sql/statements.ts";
import type { Relation } from "./catalog.ts";

type Relations = readonly Relation[];

const names = (relations: Relations): readonly string[] => relations.map(({ name }) => name);
const isOnTables = ({ task }: MaintenanceStatement): boolean => task === "vacuum" || task === "analyze";
const listInvalid = (all: Relations): readonly string[] =>
  names(all.filter(({ kind, isValid }) => kind === "i" && !isValid));

/** A partitioned table or index has no data of its own, so its partitions stand for it. */
function listTargets(statement: MaintenanceStatement, all: Relations): Relations {
  const kinds = isOnTables(statement) ? ["r", "m", "t"] : ["i"];
  return all.filter(({ isTarget, kind }) => isTarget && kinds.includes(kind));
}

export function noteCatalog(
  statement: MaintenanceStatement,
  all: Relations,
): Pick<MaintenanceStart, "files" | "invalid"> {
  const makesFiles = !isOnTables(statement) || statement.risk === "vacuum-full";
  return { files: makesFiles ? listTargets(statement, all).map(({ file }) => file) : [], invalid: listInvalid(all) };
}

export function compareCatalog(
  statement: MaintenanceStatement,
  start: MaintenanceStart,
  all: Relations,
): MaintenanceResult {
  const targets = listTargets(statement, all);
  const oldFiles = new Set(start.files);
  const isNew = ({ file }: Relation): boolean => !oldFiles.has(file);
  if (statement.task === "create-index") return findNewIndex(statement, targets, isNew);
  const gone = start.relations.filter((name) => !all.some((one) => one.name === name));
  if (statement.task === "drop-index") {
    const notDone = start.relations.filter((name) => !gone.includes(name));
    return {
      done: gone,
      notDone,
      invalid: listInvalid(targets),
      ...(start.relations.length === 0 && { note: "skipped" }),
    };
  }
  const isDone = (one: Relation): boolean => {
    if (statement.task === "reindex") return one.isValid && isNew(one);
    if (statement.task === "analyze") return one.isAnalyzed;
    return (
      (statement.risk === "vacuum-full" ? isNew(one) : one.isVacuumed) && (one.isAnalyzed || !statement.alsoAnalyzes)
    );
  };
  const copies =
    statement.risk === "concurrently" ? listInvalid(all).filter((name) => !start.invalid.includes(name)) : [];
  const notDone = targets.filter((one) => !isDone(one) && !copies.includes(one.name));
  return {
    done: names(targets.filter(isDone)),
    notDone: [...names(notDone), ...gone],
    invalid: [...copies, ...listInvalid(notDone)],
  };
}

function findNewIndex(
  { newIndex }: MaintenanceStatement,
  indexes: Relations,
  isNew: (index: Relation) => boolean,
): MaintenanceResult {
  const own = indexes.filter((one) => (newIndex === undefined ? isNew(one) : one.bareName === newIndex));
  const done = own.filter(({ isValid }) => isValid);
  const result = {
    done: names(done),
    notDone: done.length > 0 ? [] : [newIndex ?? "the index"],
    invalid: listInvalid(own),
  };
  if (newIndex === undefined) return { ...result, note: "unnamed" };
  return done.every(isNew) ? result : { ...result, note: "skipped" };
}
