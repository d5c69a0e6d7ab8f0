// Words what the server said during a write: warnings without values for the card, and all of it for the requester.

import type { SqlInput } from "../../../core/records/sql.ts";
import type { ChangedRows, WriteReport } from "../../../core/sql/database-writes.ts";
import { formatWarnings, maySeeMessages } from "../../../core/sql/notices.ts";
import { changedByTag } from "../../../core/sql/tags.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { plural } from "../../../core/text/plural.ts";
import { listSchemaWarnings } from "./schema-changes.ts";

const maxListed = 5;

export const emptyReport: WriteReport = { statements: [], notices: { lines: [], warnings: 0, meanings: [] } };

export function listWarnings(report: WriteReport, changed: ChangedRows, sql: SqlInput): readonly string[] {
  const where =
    maySeeMessages(sql) && !report.notices.hasWithheldWarning
      ? "Only the requester gets the text."
      : "Nobody gets the text, since it may quote rows.";
  const ofServer = report.notices.warnings === 0 ? [] : [formatWarnings(report.notices), where];
  const ofSchema = report.schema === undefined ? [] : listSchemaWarnings(report.schema);
  const mayHaveSeenLess = (report.schema?.idleBlocks.length ?? 0) > 0 && !sql.asOwner;
  return [
    ...ofServer,
    ...ofSchema,
    ...(mayHaveSeenLess ? ["Without --as-owner, a DO block may see and do less than the tables' owner."] : []),
    ...(sql.maxRows === 0 ? [] : listZeroWarnings(report, changed, sql)),
    ...(report.caveats ?? []),
  ];
}

function listZeroWarnings({ statements }: WriteReport, { total }: ChangedRows, sql: SqlInput): readonly string[] {
  const empty = statements.flatMap(({ tag, line }, index) =>
    changedByTag(tag) === 0 ? `${index + 1} (${tag.split(" ")[0]}${line > 1 ? ` at line ${line}` : ""})` : [],
  );
  if (empty.length > 0 && statements.length > 1)
    return [`Warning: ${plural(empty.length, "statement")} ${formatList(empty, maxListed)} reported 0 rows.`];
  if (empty.length > 0) return ["Warning: the statement reported 0 rows."];
  // The tag of a SELECT does not tell what its WITH or its functions changed.
  const mayChange = sql.hiddenCode !== undefined || sql.tables.some(({ operation }) => operation !== "select");
  const isCounted = sql.uncounted === undefined && !sql.tables.some(({ isForeign }) => isForeign);
  return total === 0 && mayChange && isCounted ? ["Warning: no row was changed."] : [];
}

/** Empty where the card says as much: for one statement without a notice. */
export function listForRequester({ statements, notices }: WriteReport, sql: SqlInput): readonly string[] {
  const lines = maySeeMessages(sql) ? notices.lines : statements.map(({ tag }) => tag);
  return lines.length === 1 && statements.length === 1 ? [] : lines;
}
