// Words how many rows still match a write in batches at its end.

import type { SqlInput } from "../../../core/records/sql.ts";
import type { MatchingRows } from "../../../core/sql/database-batches.ts";
import { formatCount } from "./render.ts";

interface Sentence {
  readonly message: string;
  readonly isWarning: boolean;
}

const notCounted = "the bot has not counted the rows that still match";

const warning = (text: string): Sentence => ({ message: `Warning: ${text}`, isWarning: true });

/** `ownRows` are those that the statement itself changed. */
export function formatMatching(matching: MatchingRows, sql: SqlInput, ownRows: number): Sentence {
  switch (matching.kind) {
    case "counted":
      return formatCounted(matching, sql, ownRows);
    case "runs-code":
      return warning(`${notCounted}, since that may run its code again.`);
    case "no-answer":
      return warning(`${notCounted}, since that query failed, took too long or was stopped.`);
  }
}

function formatCounted(
  { rows, aboveLast, testsSetColumn }: Extract<MatchingRows, { kind: "counted" }>,
  sql: SqlInput,
  ownRows: number,
): Sentence {
  if (rows === 0) return { message: "No row that this login can see still matches.", isWarning: false };

  const still = `${formatCount(rows, "row")} still ${rows === 1 ? "matches" : "match"}`;
  const deletes = sql.tables.some(({ name, operation }) => name === sql.batches?.plan?.table && operation === "delete");
  if (!deletes && rows === ownRows && aboveLast === 0) {
    const message = `${still}, as many as the statement has changed.`;
    // As with `n = n + 1`, whose WHERE does not skip finished rows.
    const isExpected = !testsSetColumn && sql.hiddenCode === undefined;
    if (isExpected) return { message, isWarning: false };
    return warning(`${message} Check their values: a trigger or the statement may have left them as they were.`);
  }

  const above =
    aboveLast === 0 ? "" : `, ${aboveLast.toLocaleString("en-US")} of them above the highest key at the start`;
  const mayBeDone = deletes || rows === aboveLast ? "" : " Rows that it has changed count too, if they still match.";
  return warning(`${still}${above}.${mayBeDone}`);
}
