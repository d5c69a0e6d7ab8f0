// Arranges a table for a phone: rows with a problem first, and the verdict within the screen's width.
// A phone shows about 39 characters of a table. No column is dropped, because the bot does not know the reader's
// screen.
import type { Piece } from "./message.ts";

type Row = readonly string[];
export type Table = Extract<Piece, { kind: "table" }>;

export interface TableLayout {
  /** The column that says which thing a row is about. The first one if left out. */
  readonly name?: string;
  /** The columns that matter most to the reader, the most important first. Those that the table lacks are ignored. */
  readonly verdict: readonly string[];
  readonly isProblem?: (row: Row) => boolean;
  /** For names that differ at their ends: the heading of their short forms. The whole names then come last. */
  readonly shortName?: string;
}

/** In characters: the table width that fits a 390 px screen, and the width of a cell's borders and margins. */
const phoneWidth = 39;
const cellMargin = 3;
/** Longer cells wrap between words, to this width. */
const wrapThreshold = 32;
const wrappedWidth = 20;
/** The lengths for a shortened name: the suffix that Kubernetes generates, with its dash, and the total. */
const endLength = 6;
const shortNameWidth = 17;
/** A list of up to this many rows needs no pages. */
const maxPlainRows = 10;

/**
 * The columns keep their order where a phone shows the verdict anyway. Otherwise it follows the name, or precedes a
 * name that is too long. Only a long table keeps its caption.
 */
export function phoneTable(table: Omit<Table, "kind">, layout: TableLayout): Table {
  const { caption, columns } = table;
  const { isProblem, name = columns[0] ?? "" } = layout;
  const { problems = [], others = [] } =
    isProblem === undefined
      ? { others: table.rows }
      : Object.groupBy(table.rows, (row) => (isProblem(row) ? "problems" : "others"));
  const rows = [...problems, ...others];
  const widths = columns.map((column, index) => columnWidth([column, ...rows.map((row) => row[index] ?? "")]));
  const indexesOf = (names: readonly string[]) => names.map((col) => columns.indexOf(col)).filter((at) => at >= 0);
  const verdict = indexesOf(layout.verdict);
  const showsVerdict = (order: readonly number[]): boolean => {
    const end = order.findLastIndex((index) => verdict.includes(index)) + 1;
    return order.slice(0, end).reduce((sum, index) => sum + (widths[index] ?? 0), 0) <= phoneWidth;
  };
  const startingWith = (...first: readonly number[]) => [...new Set([...first, ...columns.keys()])];
  const order =
    [startingWith(), startingWith(...indexesOf([name]), ...verdict)].find(showsVerdict) ??
    startingWith(...verdict, ...indexesOf([name]));
  const arranged = (row: Row): Row => order.map((index) => row[index] ?? "");
  const [nameAt = -1] = indexesOf([name]);
  const place = order.indexOf(nameAt);
  const { shortName } = layout;
  const isShortened = shortName !== undefined && rows.some((row) => (row[nameAt] ?? "").length > shortNameWidth);
  const shown = (row: Row, short: string): Row =>
    isShortened ? [...arranged(row).with(place, short), row[nameAt] ?? ""] : arranged(row);
  const programOrder = columns.map((_, at) => (isShortened && at === nameAt ? columns.length : order.indexOf(at)));
  return {
    kind: "table",
    ...(programOrder.every((from, at) => from === at) ? {} : { programOrder }),
    ...(caption === undefined || rows.length <= maxPlainRows ? {} : { caption }),
    columns: shown(columns, shortName ?? ""),
    rows: rows.map((row) => shown(row, withoutMiddle(row[nameAt] ?? ""))),
  };
}

const withoutMiddle = (name: string): string =>
  name.length <= shortNameWidth ? name : `${name.slice(0, shortNameWidth - endLength - 1)}…${name.slice(-endLength)}`;

function columnWidth(cells: readonly string[]): number {
  const longest = (texts: readonly string[]) => texts.reduce((most, text) => Math.max(most, text.length), 0);
  const widest = longest(cells);
  if (widest <= wrapThreshold) return widest + cellMargin;
  return Math.max(wrappedWidth, longest(cells.flatMap((cell) => cell.split(" ")))) + cellMargin;
}
