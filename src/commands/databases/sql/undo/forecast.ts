// Says in the plan of a write whether it will have an undo, and why not.

import { sqlChange } from "../../../../changes/drafts/database.ts";
import type { Database } from "../../../../core/ports/databases.ts";
import type { Draft } from "../../../../core/records/plan.ts";
import { findSql, type SqlInput, sqlVerb } from "../../../../core/records/sql.ts";
import { isRefusal, type Refusal } from "../../../../core/refusal.ts";
import { listNotRestored, savedRowLimits } from "../../../../core/sql/saved-rows.ts";
import { findSqlWrite } from "../../../../core/sql/write.ts";
import { formatList } from "../../../../core/text/format-list.ts";
import { visible } from "../../../../core/text/visible.ts";
import { formatDuration } from "../../../../core/time/duration.ts";
import type { CommandContext } from "../../../../core/verbs/context.ts";
import type { ObservedSql } from "../observe.ts";
import { formatTriggerColumns, formatUnvalidated } from "./limits.ts";

interface Asked extends Pick<ObservedSql, "statements" | "inspection"> {
  readonly database: Database;
  readonly noUndo: boolean;
}

export async function withUndoForecast(draft: Draft, asked: Asked, context: CommandContext): Promise<Draft | Refusal> {
  const { entry } = asked.database;
  const found = findSqlWrite(draft.changes);
  if (found === null || entry.undo === undefined || asked.inspection === null) return draft;
  const { database, ...sql } = found;
  const without = (why: string): Draft => ({
    ...draft,
    undo: { kind: "none", because: `not possible. ${visible(why)}` },
  });
  const why = asked.noUndo ? "The requester chose --no-undo." : findPlainObstacle(sql, context);
  if (why !== null) return without(why);
  const forecast = await (await asked.database.undo()).forecast(sql, asked.statements);
  if (isRefusal(forecast)) return forecast;
  if (forecast.kind === "none") return without(forecast.why);
  // What an older release has promised is part of the approved plan.
  if (forecast.onlyStamps !== undefined && context.approved === undefined)
    return without(`A trigger overwrites all that it sets, and would do so again: ${formatList(forecast.onlyStamps)}.`);

  const { requestId = "" } = context;
  const savesRows = { keepMs: entry.undo.keepForMs, notRestored: listNotRestored(forecast.tables) };
  const sentences = [
    `possible for ${formatDuration(savesRows.keepMs)} after the write, as a new request.`,
    "The bot saves the rows encrypted, and rolls back if it can't.",
    ...formatUnvalidated(forecast.unvalidated),
    ...formatTriggerColumns(forecast.tables),
  ];
  // Only an offer, because the approval of the write does not cover it.
  const offers = [{ invocation: { verb: sqlVerb, args: { database, undo: requestId } } }];
  return {
    ...draft,
    changes: [sqlChange(entry, { ...sql, savesRows }, requestId)],
    undo: { kind: "none", because: sentences.join(" "), offers },
  };
}

function findPlainObstacle(sql: SqlInput, { approved }: CommandContext): string | null {
  const { maxRows } = savedRowLimits;
  if (sql.batches !== undefined) return "The bot saves no rows of a write in batches.";
  if (sql.maintenance !== undefined) return "The bot saves no rows for maintenance.";
  if (sql.kind === "ddl") return "The bot saves no rows of DDL, DO or CALL.";
  if (sql.uncounted !== undefined) return `The bot can't take back ${formatList(sql.uncounted)}.`;
  if ((sql.maxRows ?? Infinity) > maxRows) return `The bot saves at most ${maxRows} rows, and its bound is higher.`;
  const isWithout = sql.format === undefined || (approved !== undefined && findSql(approved)?.savesRows === undefined);
  return isWithout ? "It was approved without one." : null;
}
