// Shows how a write is divided into batches, and how its result may differ from that of one statement.

import { type SqlInput, sqlFindingsOf } from "../../core/records/sql.ts";
import { counted } from "../../core/text/plural.ts";
import { formatDuration } from "../../core/time/duration.ts";

export function batchLines(sql: SqlInput): readonly string[] {
  const { batches, maxRows, hiddenCode = [] } = sql;
  if (batches?.plan === undefined) return [];
  const { key, timeoutMs, differences } = batches.plan;
  const runsCode = hiddenCode.length > 0 || sqlFindingsOf(sql).hasTriggers;
  const ofCode = runsCode
    ? ["Triggers and functions run at each batch's time, and see what earlier batches changed."]
    : [];
  const range =
    batches.continues === undefined
      ? "up to the highest key at the start"
      : `only for the keys that ${batches.continues.request} has left`;
  return [
    `Bound: ${counted(maxRows ?? 0, "changed row")} in all tables and batches. It stops before the batch that would change more.`,
    ...(hiddenCode.length > 0 ? ["Not counted: whatever else its code does."] : []),
    `Batches: ${counted(batches.size, "row")} of the table in at most ${formatDuration(timeoutMs)} each, by (${key.join(", ")}), ${range}.`,
    "At the end, the bot counts the rows that still match. After a stop, it offers the rest as a new request.",
    ...[...differences, ...ofCode].map((line) => `Unlike one statement: ${line}`),
  ];
}
