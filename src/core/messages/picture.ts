// A plot as data; what draws it stands elsewhere. All of its text is plain text by anyone.
import type { Unit } from "../text/value-text.ts";

export interface Picture {
  readonly title: string;
  /** How values are written at the axis. */
  readonly unit: Unit;
  readonly fromMs: number;
  readonly untilMs: number;
  /** IANA zone of the reader. */
  readonly zone: string;
  /** Of a plot with one value a month: a moment in each month, where its name and its dots stand. */
  readonly months?: readonly number[];
  readonly series: readonly Line[];
  /** What happened: deployments, approved changes. */
  readonly moments: readonly { readonly atMs: number; readonly says: string }[];
  /** What is not to be reached: a limit, an alert's threshold. */
  readonly bounds: readonly { readonly value: number; readonly says: string }[];
}

export interface Line {
  readonly name: string;
  /** null where there was no value: the line has a gap there. */
  readonly points: readonly (readonly [atMs: number, value: number | null])[];
}
