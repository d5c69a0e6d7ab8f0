// Renders Prometheus series as a short table, highest first, with their shared labels shown once above it.

import type { ClusterView } from "../../core/config/cluster-scope.ts";
import { bold, code, type Message, message, type Part, type Text } from "../../core/messages/message.ts";
import { phoneTable } from "../../core/messages/phone-table.ts";
import type { Picture } from "../../core/messages/picture.ts";
import { formatSparkline } from "../../core/messages/sparkline.ts";
import { metricUnit, type Unit, valueText } from "../../core/text/value-text.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { rowLimit } from "../../core/verbs/row-limit.ts";
import type { NamedQuery } from "./named.ts";
import { type Place, placeText } from "./place.ts";
import { buildPlot } from "./plot.ts";
import type { PromqlResult, Range } from "./port.ts";
import type { Series } from "./series.ts";
import { compareSeriesLabels, labelText } from "./series-labels.ts";
import { unitOfQuery } from "./unit.ts";

export interface SeriesView extends Omit<MetricsResult, "view"> {
  /** PromQL. */
  readonly query: string;
  /** Follows the title: " (production)". */
  readonly clusters?: string;
  readonly on: { readonly title: string };
  readonly isForProgram: boolean;
  readonly isFiltered?: boolean;
  /** The period is stated above the answer. */
  readonly hasDates?: boolean;
}

/** The number of rows that a phone shows without scrolling. */
const maxRows = 10;
/** Programs get the columns LAST, LOW, HIGH and COURSE. */
const programColumnOrder = [1, 3, 2, 4];

export function seriesMessage(shown: SeriesView): Message {
  const { series: unsorted, warnings, query, on, range, named, place, limits, thresholds, clusters = "" } = shown;
  const length = range === null ? "now" : `over ${formatDuration(range.untilMs - range.fromMs)}`;
  const when = shown.hasDates ? "in this period" : length;
  const title = `${named === null || place === null ? query : `${placeText(place)}: ${named.description}`}${clusters}`;
  const subject: Text = named === null ? [code(query), clusters] : [bold(title)];
  const warningParts = warnings.map(
    (message): Part => ({ kind: "text", icon: "warn", text: [`${on.title} warns: ${message}`] }),
  );
  const series = highestFirst(unsorted);
  const unit = named?.unit ?? unitOfQuery(query);
  const [only] = series;
  if (only === undefined)
    return message(`${on.title} has nothing for it ${when}.`, [
      { kind: "text", icon: "info", text: [`${on.title} has no series ${when} for `, ...subject, "."] },
      {
        kind: "small",
        text: [named?.needs ?? "Check the metric's name and its labels, or look further back with --since."],
      },
      ...warningParts,
    ]);
  if (series.length === 1 && range === null) {
    const value = lastText(only, unit);
    const labels = labelText(Object.entries(only.labels));
    return message(`${value}: ${title}`, [
      { kind: "text", text: [bold(value), "  ", ...subject] },
      ...(labels === "" ? [] : [{ kind: "small", text: [labels] } as const]),
      ...warningParts,
    ]);
  }
  const summary = named === null ? `${series.length} series ${when}: ${title}` : `${lastText(only, unit)}: ${title}`;
  return message(
    summary,
    [
      { kind: "text", text: [...subject, ` ${when}, ${on.title}`] },
      ...renderTable(series, {
        unit,
        isOverTime: range !== null,
        isForProgram: shown.isForProgram,
        limit: rowLimit(shown, maxRows),
      }),
      ...limitText(limits, unit),
      ...warningParts,
    ],
    range === null ? [] : [buildPlot({ ...range, title, unit, series, limits, thresholds })],
  );
}

/** Expects the series sorted with the highest first. */
function renderTable(
  series: readonly Series[],
  {
    unit,
    isOverTime,
    isForProgram,
    limit,
  }: { readonly unit: Unit; readonly isOverTime: boolean; readonly isForProgram: boolean; readonly limit: number },
): readonly Part[] {
  const { shared, label, seriesName } = compareSeriesLabels(series);
  const labels: readonly Part[] = shared.length === 0 ? [] : [{ kind: "small", text: [labelText(shared)] }];
  const [only] = series;
  if (only !== undefined && series.length === 1 && !isForProgram) return [...labels, ...renderTrend(only, unit)];
  const shown = series.slice(0, limit);
  const rows = shown.map((row) => [seriesName(row), lastText(row, unit), ...(isOverTime ? trendCells(row, unit) : [])]);
  const columns = [label?.toUpperCase() ?? "SERIES", ...(isOverTime ? ["LAST", "HIGH", "LOW", "COURSE"] : ["VALUE"])];
  const more = series.length - shown.length;
  return [
    ...labels,
    isForProgram
      ? {
          kind: "table",
          columns,
          rows,
          ...(isOverTime ? { programOrder: [...(series.length === 1 ? [] : [0]), ...programColumnOrder] } : {}),
        }
      : phoneTable({ columns, rows }, { verdict: ["VALUE", "LAST"] }),
    ...(more === 0
      ? []
      : [
          { kind: "small", text: [`${more} more are lower. To see fewer, name labels or use sum(…) by (…).`] } as const,
        ]),
  ];
}

/** Rendered as lines, because a phone cuts off a table of four columns. */
function renderTrend(series: Series, unit: Unit): readonly Part[] {
  const [high, low, course = ""] = trendCells(series, unit);
  return [
    { kind: "text", text: [`${course} last `.trimStart(), bold(lastText(series, unit))] },
    { kind: "text", text: [`High ${high}, low ${low}`] },
  ];
}

function limitText(limits: readonly Series[], unit: Unit): readonly Part[] {
  const { seriesName } = compareSeriesLabels(limits);
  const texts = limits.map((limit) =>
    `${seriesName(limit)} ${valueText(limit.samples.at(-1)?.[1] ?? Number.NaN, unit)}`.trim(),
  );
  return texts.length === 0 ? [] : [{ kind: "small", text: [`Limit: ${texts.slice(0, maxRows).join(", ")}`] }];
}

function highestFirst(series: readonly Series[]): readonly Series[] {
  const ranked = series.map((entry) => ({ entry, rank: rank(entry) }));
  return ranked.sort((a, b) => b.rank - a.rank).map(({ entry }) => entry);
}

/** NaN sorts last. */
function rank({ samples }: Series): number {
  const value = samples.at(-1)?.[1] ?? Number.NaN;
  return Number.isNaN(value) ? Number.NEGATIVE_INFINITY : value;
}

/** Series of different metrics each have their own unit. */
const seriesUnit = ({ labels }: Series, unit: Unit): Unit => (unit === "" ? metricUnit(labels.__name__ ?? "") : unit);

function lastText(series: Series, unit: Unit): string {
  const last = series.samples.at(-1);
  return last === undefined ? "–" : valueText(last[1], seriesUnit(series, unit));
}

function trendCells(series: Series, unit: Unit): readonly string[] {
  const values = series.samples.map(([, value]) => value).filter(Number.isFinite);
  if (values.length === 0) return ["–", "–", ""];
  const [low, high] = [Math.min(...values), Math.max(...values)];
  return [
    valueText(high, seriesUnit(series, unit)),
    valueText(low, seriesUnit(series, unit)),
    formatSparkline(values, { low, high, endsWithLast: true }),
  ];
}

export interface MetricsResult extends PromqlResult {
  /** null for an instant query. */
  readonly range: (Range & { readonly zone: string }) | null;
  /** null if the query was typed as PromQL. */
  readonly named: NamedQuery | null;
  readonly place: Place | null;
  readonly view: ClusterView;
  readonly limits: readonly Series[];
  readonly thresholds: Picture["bounds"];
}
