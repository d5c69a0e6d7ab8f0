// Says which table locks a statement takes, and whom they block. See “Explicit Locking” in PostgreSQL's manual.

import type { SqlLock, SqlLockMode, SqlName } from "../../../core/sql/statements.ts";
import { ddlLockMode, listedRelations, unnamedLockMode } from "./ddl-locks.ts";
import { lockModes } from "./lock-modes.ts";
import { readRelations, rowLockedRelations, writesOf } from "./relations.ts";
import { ofType, relationName, type Visit } from "./tree.ts";

type Effect = Pick<SqlLock, "blocks" | "effect">;

const onlyDdl: Effect = { blocks: "ddl", effect: "blocks only DDL" };
const allWrites: Effect = { blocks: "writes", effect: "blocks all writes" };

const effects: Readonly<Record<SqlLockMode, Effect>> = {
  "ACCESS SHARE": onlyDdl,
  "ROW SHARE": onlyDdl,
  "ROW EXCLUSIVE": onlyDdl,
  "SHARE UPDATE EXCLUSIVE": { blocks: "ddl", effect: "blocks only DDL and VACUUM" },
  SHARE: allWrites,
  "SHARE ROW EXCLUSIVE": allWrites,
  EXCLUSIVE: allWrites,
  "ACCESS EXCLUSIVE": { blocks: "everything", effect: "blocks all reads and writes" },
};

const sameRows: Effect = { blocks: "rows", effect: "blocks writes to the same rows" };
/** The planner opens every index of a table, and REINDEX locks them exclusively. */
const reindexing: Effect = { blocks: "everything", effect: "blocks all writes, and nearly all reads" };

export const lock = (relation: SqlName | null, mode: SqlLockMode, effect = effects[mode]): SqlLock => ({
  relation,
  mode,
  ...effect,
});

/** `running` are the nodes that run now, as opposed to those that are only defined or explained. */
export function findLocks(visits: readonly Visit[], running: readonly Visit[]): readonly SqlLock[] {
  const rowLocked = rowLockedRelations(running);
  const all = [
    ...running.flatMap(writesOf).map(({ relation }) => lock(relation, "ROW EXCLUSIVE", sameRows)),
    ...readRelations(visits).map((visit) =>
      rowLocked.has(visit)
        ? lock(relationName(visit.node), "ROW SHARE", sameRows)
        : lock(relationName(visit.node), "ACCESS SHARE"),
    ),
    ...ofType(running, "RangeVar").flatMap(namedLock),
    ...running.flatMap(otherLocks),
  ];
  const strongest = new Map<string, SqlLock>();
  for (const one of all.toSorted((a, b) => lockModes.indexOf(b.mode) - lockModes.indexOf(a.mode))) {
    const key = JSON.stringify(one.relation);
    if (!strongest.has(key)) strongest.set(key, one);
  }
  return [...strongest.values()];
}

function namedLock(visit: Visit<"RangeVar">): readonly SqlLock[] {
  const mode = ddlLockMode(visit);
  if (mode === null) return [];
  const isReindexed = visit.parent?.type === "ReindexStmt" && mode === "SHARE";
  return [lock(relationName(visit.node), mode, isReindexed ? reindexing : effects[mode])];
}

function otherLocks(visit: Visit): readonly SqlLock[] {
  const unnamed = unnamedLockMode(visit);
  const mode = visit.type === "CommentStmt" ? "SHARE UPDATE EXCLUSIVE" : "ACCESS EXCLUSIVE";
  return [
    ...listedRelations(visit).map((relation) => lock(relation, mode)),
    ...(unnamed === null ? [] : [lock(null, unnamed)]),
  ];
}
