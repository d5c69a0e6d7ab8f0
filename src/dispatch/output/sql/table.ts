// Turns one result into what is saved of it: its redacted pages and CSV, and the notes that say how they differ from it.
import { setImmediate as nextTurn } from "node:timers/promises";
import type { SavedTable, SqlRow, SqlRows } from "../../../core/records/sql-output.ts";
import { counted } from "../../../core/text/plural.ts";
import { createRedactor, escapeValue, isPlainType, typeOids } from "./cells.ts";
import { byteOrderMark, formatCsvLine } from "./csv.ts";
import { layOutPages } from "./pages.ts";

/** Redaction is slow on some texts, so other work gets a turn after this many characters. */
const turnChars = 128 * 1024;

export interface TableContext {
  readonly ownSecrets: readonly string[];
  /** The limit of the result. Quotes and escapes may make its CSV twice as long, and further rows are left out. */
  readonly maxBytes: number;
  /** Gets the CSV before redaction, in parts. */
  readonly onOriginal: (text: string) => void;
}

export async function buildTable(result: SqlRows, context: TableContext): Promise<SavedTable> {
  const {
    rows: [header = [], ...rows],
    csv,
    ...changes
  } = await cleanRows(result, context);
  const names = header.map(String);
  const { pages, isPlan, isWhole, notes } = layOutPages(names, rows);
  const cutBy = rows.length < result.rows.length ? "bytes" : result.cutBy;
  const hasCsv = rows.length > 0 && (!isWhole || cutBy !== null);
  const hasType = (...oids: readonly number[]) => result.columns.some(({ typeOid }) => oids.includes(typeOid));
  const hasZone = hasType(typeOids.timestamptz, typeOids.timestamptzArray, typeOids.tstzrange);
  const sentences = [
    result.rows.length === 0 && cutBy === null && "No rows.",
    ...notes,
    hasZone && result.timeZone !== undefined && `Times with a zone are in ${result.timeZone}.`,
    hasType(typeOids.money) && "The sign and the decimals of money come from the locale, not from its currency.",
    changes.redacted > 0 && `Secrets are hidden in ${counted(changes.redacted, "value")}.`,
    changes.isEscaped && "Invisible characters are written as \\uXXXX.",
    hasCsv && changes.isGuarded && "In the file, an apostrophe stands before text that would be a formula.",
  ];
  return {
    pages,
    notes: sentences.filter((sentence) => sentence !== false),
    ...(isPlan && { isPlan }),
    ...(cutBy !== null && { warning: `${describeCut(cutBy, rows.length)} ${result.narrow ?? ""}`.trim() }),
    ...(hasCsv && { csv }),
  };
}

function describeCut(cutBy: "rows" | "bytes", kept: number): string {
  if (kept === 0) return "The result is cut: its first row is over the limit on bytes.";
  return `The result is cut after ${counted(kept, "row")}, at the limit on ${cutBy}.`;
}

/** The first of the returned rows has the columns' names. */
async function cleanRows({ columns, rows }: SqlRows, { ownSecrets, maxBytes, onOriginal }: TableContext) {
  const changes = { redacted: 0, isEscaped: false, isGuarded: false };
  const [kept, lines]: [SqlRow[], string[]] = [[], [byteOrderMark]];
  const header = columns.map(({ name }) => name);
  const forNames = columns.map(() => createRedactor({ name: "" }, ownSecrets));
  const forValues = columns.map((column) => (isPlainType(column) ? null : createRedactor(column, ownSecrets)));
  let room = 2 * maxBytes + header.join().length * 10;
  let original = byteOrderMark;
  for (const row of [header, ...rows]) {
    const clean = cleanRow(row, row === header ? forNames : forValues, room);
    if (clean === null) break;
    const line = formatCsvLine(clean.row);
    room -= line.text.length;
    if (room < 0) break;
    kept.push(clean.row);
    lines.push(line.text);
    changes.redacted += clean.redacted;
    changes.isEscaped ||= clean.isEscaped;
    changes.isGuarded ||= line.isGuarded;
    original += clean.redacted === 0 && !clean.isEscaped ? line.text : formatCsvLine(row).text;
    if (original.length < turnChars) continue;
    onOriginal(original);
    original = "";
    await nextTurn();
  }
  onOriginal(original);
  return { rows: kept, csv: lines.join(""), ...changes };
}

/** Returns null if the row's escapes don't fit. */
function cleanRow(values: SqlRow, redactors: readonly (((value: string) => string) | null)[], room: number) {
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
