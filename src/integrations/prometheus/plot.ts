// Turns the result of a range query into a plot that is attached to the answer.
import type { Attachment } from "../../core/messages/message.ts";
import type { Line, Picture } from "../../core/messages/picture.ts";
import { plotFile } from "../../core/messages/plot-file.ts";
import type { Unit } from "../../core/text/value-text.ts";
import type { Series } from "./series.ts";
import { compareSeriesLabels } from "./series-labels.ts";

export interface PlotInput extends Pick<Picture, "fromMs" | "untilMs" | "zone" | "title"> {
  readonly stepMs: number;
  readonly unit: Unit;
  readonly series: readonly Series[];
  /** The limits of the series, by the same labels. */
  readonly limits: readonly Series[];
  /** The values at which alerts fire. */
  readonly thresholds?: Picture["bounds"];
}

export function buildPlot(input: PlotInput): Attachment {
  return plotFile(buildPicture(input), `The plot of ${input.title} can't be drawn. The answer has its figures.`);
}

export function buildPicture(input: PlotInput): Picture {
  const { fromMs, untilMs, stepMs, zone, title, unit, series, limits, thresholds = [] } = input;
  const { seriesName } = compareSeriesLabels(series);
  return {
    fromMs,
    untilMs,
    zone,
    title,
    unit,
    moments: [],
    bounds: [...limitBounds(limits), ...thresholds],
    series: series.map((entry) => ({
      name: seriesName(entry),
      points: seriesPoints(entry, stepMs),
    })),
  };
}

/** Prometheus leaves out the steps in which a series had no value. */
export function seriesPoints({ samples }: Series, stepMs: number): Line["points"] {
  return samples.flatMap(([at, value], index): Line["points"] => {
    const point = [at, Number.isFinite(value) ? value : null] as const;
    const before = samples[index - 1]?.[0] ?? at;
    return at - before > 1.5 * stepMs ? [[before + stepMs, null], point] : [point];
  });
}

/** Equal limits share one line. */
function limitBounds(limits: readonly Series[]): Picture["bounds"] {
  const { seriesName } = compareSeriesLabels(limits);
  const values = Map.groupBy(limits, ({ samples }) => samples.at(-1)?.[1] ?? Number.NaN);
  return [...values]
    .filter(([value]) => Number.isFinite(value))
    .map(([value, group]) => ({
      value,
      says: values.size === 1 ? "limit" : `limit of ${group.map(seriesName).join(", ")}`,
    }));
}
