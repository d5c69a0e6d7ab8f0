// Aligns rows in columns, and writes ages, as kubectl does.

/** A wider cell pushes only its own row, or one long value would be added to every line. */
const maxWidth = 300;

export function alignColumns(rows: readonly (readonly string[])[], { gap = 3, minWidth = 6 } = {}): readonly string[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [at, { length }] of row.entries())
      widths[at] = Math.max(widths[at] ?? minWidth, Math.min(length, maxWidth) + gap);
  const padded = (cell: string, at: number) => cell.padEnd(Math.max(widths[at] ?? 0, cell.length + gap));
  return rows.map((row) => row.map(padded).join("").trimEnd());
}

const units = { s: 1, m: 60, h: 3_600, d: 86_400, y: 31_536_000 };
type Unit = keyof typeof units;

/** Below so many seconds, an age has these units. Source: apimachinery pkg/util/duration, HumanDuration. */
const precisions: readonly (readonly [number, Unit, Unit?])[] = [
  [2 * units.m, "s"],
  [10 * units.m, "m", "s"],
  [3 * units.h, "m"],
  [8 * units.h, "h", "m"],
  [2 * units.d, "h"],
  [8 * units.d, "d", "h"],
  [2 * units.y, "d"],
  [8 * units.y, "y", "d"],
];

export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  const [, large = "y", small] = precisions.find(([below]) => seconds < below) ?? [];
  const rest = small === undefined ? 0 : Math.floor((seconds % units[large]) / units[small]);
  return `${Math.floor(seconds / units[large])}${large}${rest === 0 ? "" : `${rest}${small}`}`;
}
