// Redacts a result's rows and writes them as CSV, in batches, until the CSV has reached its limit.
import { setImmediate as nextTurn } from "node:timers/promises";
import type { SqlRow, SqlRows } from "../../../core/sql/output.ts";
import { byteOrderMark, formatCsvLine } from "../../../core/text/csv.ts";
import { createRedactor, escapeValue, isColumnClean } from "./cells.ts";

/** Redaction is slow on some texts, so other work gets a turn after this many rows. */
const batchRows = 500;

export interface TableContext {
  readonly ownSecrets: readonly string[];
  /** The limit of the result. Quotes and escapes may make its CSV twice as long, and further rows are left out. */
  readonly maxBytes: number;
  /** Gets the CSV before redaction, in parts. */
  readonly onOriginal: (part: string | Buffer) => void;
}

/** The first of the returned rows has the columns' names. The CSV is in parts, since it may not be needed. */
export async function cleanRows({ columns, rows }: SqlRows, { ownSecrets, maxBytes, onOriginal }: TableContext) {
  const header = columns.map(({ name }) => name);
  const room = 2 * maxBytes + header.join().length * 10;
  const cleaned: Cleaned = { rows: [], csv: [], room, redacted: 0, isEscaped: false, isGuarded: false };
  const forNames = columns.map(() => createRedactor({ name: "" }, ownSecrets));
  onOriginal(byteOrderMark);
  addBatch(cleaned, { rows: [header], redactors: forNames, onOriginal });
  for (let from = 0; from < rows.length && cleaned.room >= 0; from += batchRows) {
    const batch = rows.slice(from, from + batchRows);
    const redactors = columns.map((column, at) =>
      isColumnClean(column, () => batch.map((row) => row[at]), ownSecrets) ? null : createRedactor(column, ownSecrets),
    );
    addBatch(cleaned, { rows: batch, redactors, onOriginal });
    await nextTurn();
  }
  return cleaned;
}

interface Cleaned {
  readonly rows: SqlRow[];
  readonly csv: Buffer[];
  /** In characters of the CSV. Negative once a row did not fit. */
  room: number;
  redacted: number;
  isEscaped: boolean;
  isGuarded: boolean;
}

/** null for a column that stays as it is. */
type Redactors = readonly (((value: string) => string) | null)[];
type Batch = Pick<TableContext, "onOriginal"> & { readonly rows: readonly SqlRow[]; readonly redactors: Redactors };

function addBatch(cleaned: Cleaned, { rows, redactors, onOriginal }: Batch): void {
  const isClean = redactors.every((redactor) => redactor === null);
  let [text, original] = ["", ""];
  for (const row of rows) {
    const clean = isClean ? { row, redacted: 0, isEscaped: false } : cleanRow(row, redactors, cleaned.room);
    const line = clean && formatCsvLine(clean.row);
    cleaned.room -= line?.text.length ?? Infinity;
    if (clean === null || line === null || cleaned.room < 0) break;
    cleaned.rows.push(clean.row);
    cleaned.redacted += clean.redacted;
    cleaned.isEscaped ||= clean.isEscaped;
    cleaned.isGuarded ||= line.isGuarded;
    text += line.text;
    if (!isClean) original += clean.redacted === 0 && !clean.isEscaped ? line.text : formatCsvLine(row).text;
  }
  const bytes = Buffer.from(text);
  cleaned.csv.push(bytes);
  onOriginal(isClean ? bytes : original);
}

/** Returns null if the row's escapes don't fit. */
function cleanRow(values: SqlRow, redactors: Redactors, room: number) {
  const clean = { row: [...values], redacted: 0, isEscaped: false };
  let left = room;
  for (const [at, value] of values.entries()) {
    const hidden = value === null ? undefined : redactors[at]?.(value);
    if (hidden === undefined) continue;
    const shown = escapeValue(hidden, left);
    if (shown === null) return null;
    left -= shown.length;
    clean.row[at] = shown;
    if (hidden !== value) clean.redacted += 1;
    clean.isEscaped ||= shown !== hidden;
  }
  return clean;
}
