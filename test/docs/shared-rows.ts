// Replaces the rows that an earlier table of a reference page already has with a link to that table.
import { anchorOf } from "./headings.ts";

export interface NamedRow {
  /** How the row is listed beside the link. */
  readonly name: string;
  readonly row: string;
}

/** The rows that each section has printed, by its title. */
export type PrintedRows = Map<string, readonly string[]>;

export const link = (text: string, title: string): string => `[${text}](#${anchorOf(title)})`;

/** The lines of a section's table, and of its links to earlier ones. Adds the table to `printed`. */
export function tableWithLinks(
  table: { readonly title: string; readonly head: readonly string[]; readonly rows: readonly NamedRow[] },
  printed: PrintedRows,
): readonly string[] {
  const links: string[] = [];
  let own = table.rows;
  for (let shared = mostShared(own, printed); shared !== null; shared = mostShared(own, printed)) {
    const { title, rows } = shared;
    links.push(`As in ${link(title, title)}: ${rows.map(({ name }) => name).join(", ")}.`, "");
    own = own.filter((one) => !rows.includes(one));
  }

  const lines = own.map(({ row }) => row);
  printed.set(table.title, lines);
  return [...(lines.length === 0 ? [] : [...table.head, ...lines, ""]), ...links];
}

/** One or two rows are read faster than a link is followed. */
const leastSharedRows = 3;

function mostShared(
  rows: readonly NamedRow[],
  printed: PrintedRows,
): { readonly title: string; readonly rows: readonly NamedRow[] } | null {
  const [best] = [...printed]
    .map(([title, lines]) => ({ title, rows: rows.filter(({ row }) => lines.includes(row)) }))
    .toSorted((a, b) => b.rows.length - a.rows.length);
  return best !== undefined && best.rows.length >= leastSharedRows ? best : null;
}
