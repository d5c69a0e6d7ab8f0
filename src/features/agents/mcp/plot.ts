// Renders a plot as numbers for a model, which reads them better than pictures.
import type { Line, Picture } from "../../../core/messages/picture.ts";
import { plainTime } from "../../../core/messages/plain-text.ts";
import { valueText } from "../../../core/text/value-text.ts";

const spans = 12;

export function plotText(picture: Picture): string {
  const { title, fromMs, untilMs, unit, series, moments, bounds } = picture;
  return [
    `${title}, from ${plainTime(fromMs)} to ${plainTime(untilMs)}. The highest value in each of ${spans} equal spans:`,
    ...series.map(
      (line) =>
        `${line.name}: ${highest(line, picture)
          .map((value) => (value === null ? "none" : valueText(value, unit)))
          .join(", ")}`,
    ),
    ...bounds.map(({ value, says }) => `${says}: ${valueText(value, unit)}`),
    ...moments.map(({ atMs, says }) => `${plainTime(atMs)}: ${says}`),
  ].join("\n");
}

/** A mean would hide a spike. */
function highest({ points }: Line, { fromMs, untilMs }: Picture): readonly (number | null)[] {
  const values = new Array<number | null>(spans).fill(null);
  for (const [atMs, value] of points) {
    const span = Math.max(0, Math.min(spans - 1, Math.floor(((atMs - fromMs) * spans) / (untilMs - fromMs || 1))));
    if (value !== null) values[span] = Math.max(values[span] ?? value, value);
  }
  return values;
}
