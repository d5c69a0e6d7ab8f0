// Shortens and places the labels of a plot, so that none covers another.
import type { Picture } from "../../core/messages/picture.ts";

export const truncateEnd = (text: string, maxLength: number): string =>
  text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;

/** Cuts in the middle, because the names of pods and series differ at their ends. */
export const truncateMiddle = (text: string, maxLength: number): string =>
  text.length > maxLength
    ? `${text.slice(0, Math.floor(maxLength / 2) - 1)}…${text.slice(-Math.ceil(maxLength / 2))}`
    : text;

export interface PlacedLabel {
  readonly atMs: number;
  readonly text: string;
  /** 0 is next to the plot; null if there is no room for the label. */
  readonly row: number | null;
  /** Which end of the label touches the line. */
  readonly align: "left" | "right";
}

const rows = [0, 1, 2];
/** The fraction of the plot's width that one letter takes, with a margin. */
const letterWidth = 1 / 80;

/** The newest moments are placed first. */
export function placeLabels({ moments, fromMs, untilMs }: Picture): readonly PlacedLabel[] {
  const taken: { readonly row: number | null; readonly left: number; readonly right: number }[] = [];
  return moments
    .toSorted((a, b) => b.atMs - a.atMs)
    .map(({ atMs, says: fullText }) => {
      const text = truncateEnd(fullText, 30);
      const [at, width] = [(atMs - fromMs) / (untilMs - fromMs), (text.length + 1) * letterWidth];
      const align = at < width ? "left" : "right";
      const [left, right] = align === "left" ? [at, at + width] : [at - width, at];
      const overlapping = taken.filter((other) => other.left < right && left < other.right);
      const row = rows.find((index) => overlapping.every((other) => other.row !== index)) ?? null;
      taken.push({ row, left, right });
      return { atMs, text, row, align };
    });
}
