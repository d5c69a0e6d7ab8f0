// Draws a plot as SVG with echarts, without a browser. It is readable on a phone, in Slack's light and dark themes.
/// <reference path="./echarts.d.ts" />
// The one-file build replaces three hundred files, so the thread starts in a ninth of the time.
import { init } from "echarts/dist/echarts.esm.min.mjs";
import type { Line, Picture } from "../../core/messages/picture.ts";
import { valueText } from "../../core/text/value-text.ts";
import { placeLabels, truncateEnd, truncateMiddle } from "./labels.ts";
import { chooseTicks, daysText, monthText, monthTicks, tickText } from "./times.ts";

/** A size whose text is readable at a phone's width. */
const size = { width: 720, height: 405 } as const;
export const fontFamily = "Inter";

/** A palette that colour-blind people can tell apart: Okabe and Ito, “Color universal design”. */
const colours = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9"];
const maxLines = colours.length;
const maxNameLength = 36;
const rowHeight = 18;
const ink = { text: "#1d1c1d", soft: "#616061", grid: "#e8e8e8", bound: "#b3261e" } as const;
const font = { fontFamily, color: ink.soft, fontSize: 14 } as const;

export function renderSvg(picture: Picture): string {
  const chart = init(null, null, { renderer: "svg", ssr: true, ...size });
  chart.setOption(chartOption(picture));
  const svg = chart.renderToSVGString();
  chart.dispose();
  return svg;
}

function chartOption(picture: Picture) {
  const { title, fromMs, untilMs, zone, unit, series, bounds, months } = picture;
  const shown = series.slice(0, maxLines);
  const more = series.length - shown.length;
  const highest = Math.max(...shown.flatMap(lineValues));
  const bound = Math.max(...bounds.map(({ value }) => value));
  const legend = buildLegend(shown);
  const rowsAbove = Math.max(0, ...placeLabels(picture).map(({ row }) => row ?? 0));
  const [top, bottom] = [76 + rowsAbove * rowHeight, 18 + Math.ceil(legend.length / 2) * rowHeight];
  const customValues = months === undefined ? chooseTicks(picture) : monthTicks(months);
  const last = shown.length === 1 && hasLateMoment(picture) ? shown.flatMap(lineValues).at(-1) : undefined;
  const lastText = last === undefined ? null : valueText(last, unit);
  const subtitle = `${months === undefined ? daysText(picture) : "By month"}, ${zone}${more > 0 ? `, ${more} more lines are lower` : ""}`;
  return {
    animation: false,
    backgroundColor: "#ffffff",
    color: colours,
    textStyle: { fontFamily },
    title: {
      text: truncateEnd(title, 70),
      subtext: subtitle,
      left: 14,
      top: 10,
      itemGap: 4,
      textStyle: { fontFamily, fontSize: 18, fontWeight: "normal", color: ink.text },
      subtextStyle: { fontFamily, fontSize: 13, color: ink.soft },
    },
    legend,
    grid: { left: 14, right: lastText === null ? 28 : 24 + 11 * lastText.length, top, bottom, containLabel: true },
    xAxis: {
      type: "time",
      min: fromMs,
      max: untilMs,
      axisTick: { customValues },
      axisLabel: {
        ...font,
        customValues,
        formatter: (ms: number) => (months === undefined ? tickText : monthText)(ms, zone),
      },
      axisLine: { lineStyle: { color: ink.soft } },
    },
    yAxis: {
      type: "value",
      splitNumber: 4,
      max: bound > highest ? bound * 1.15 : null,
      // Puts ticks at 64 MiB and 128 MiB, where powers of ten would give 95.4 MiB.
      ...(unit === "bytes" && highest > 0
        ? { interval: 2 ** Math.round(Math.log2(Math.max(highest, bound) / 4)) }
        : {}),
      // echarts would step by 30 %, up to 120 %.
      ...(unit === "share" && highest > 0.9 && highest <= 1 && bound <= highest ? { max: 1, interval: 0.25 } : {}),
      axisLabel: { ...font, showMaxLabel: bound <= highest, formatter: (value: number) => valueText(value, unit) },
      splitLine: { lineStyle: { color: ink.grid } },
    },
    series: shown.map((line, index) => ({
      // Series are named by index, because lines with the same name would get the same colour.

      type: "line",
      name: String(index),
      symbol: months === undefined ? "none" : "circle",
      showAllSymbol: true,
      connectNulls: false,
      data: lastText === null ? seriesData(line) : withLastValue(line, lastText),
      lineStyle: { width: 2.5 },
      ...(months === undefined ? {} : { symbolSize: 10 }),
      ...(index === 0 ? { markLine: buildMarks(picture) } : {}),
    })),
  };
}

/** Lays the names out in two columns at fixed positions, because echarts would wrap them over the axis. */
function buildLegend(lines: readonly Line[]) {
  if (lines.length < 2) return [];
  const lastRow = Math.ceil(lines.length / 2) - 1;
  return lines.map(({ name }, index) => ({
    data: [String(index)],
    formatter: () => truncateMiddle(name, maxNameLength),
    left: index % 2 === 0 ? 14 : size.width / 2,
    bottom: 4 + (lastRow - Math.floor(index / 2)) * rowHeight,
    icon: "roundRect",
    itemHeight: 4,
    textStyle: font,
  }));
}

/** A value without neighbours makes no line, so it is a dot. */
function seriesData({ points }: Line) {
  const isGap = (index: number): boolean => (points[index]?.[1] ?? null) === null;
  return points.map((value, index) => (isGap(index - 1) && isGap(index + 1) ? { value, symbol: "circle" } : value));
}

/** The time after such a moment takes too little of the width to be visible. */
const hasLateMoment = ({ moments, fromMs, untilMs }: Picture): boolean =>
  moments.some(({ atMs }) => untilMs - atMs < (untilMs - fromMs) / 20);

/** Ends the line with a dot and its value. */
function withLastValue(line: Line, text: string) {
  const at = line.points.findLastIndex(([, value]) => value !== null);
  const label = { ...font, show: true, position: "right", color: colours[0], fontSize: 18, formatter: () => text };
  const last = { value: line.points[at], symbol: "circle", symbolSize: 12, label };
  return seriesData(line).map((point, index) => (index === at ? last : point));
}

/** Labels are functions: in a text, echarts would fill in `{c}` and the like. */
function buildMarks(picture: Picture) {
  const { bounds, unit } = picture;
  const label = { fontFamily, fontSize: 13, distance: 4 };
  return {
    silent: true,
    // Marks are drawn under the lines, which often rise or fall exactly at a mark.
    z: 1,
    // By default echarts rounds to two decimals: a threshold of 0.1 % would lie at 0.
    precision: -1,
    symbol: "none",
    data: [
      ...placeLabels(picture).map(({ atMs, text, row, align }) => ({
        xAxis: atMs,
        lineStyle: { color: ink.soft, type: "dashed", width: 1.5 },
        label: {
          ...label,
          color: ink.text,
          formatter: () => text,
          position: "end",
          rotate: 0,
          show: row !== null,
          align,
          offset: [0, -(row ?? 0) * rowHeight],
        },
      })),
      ...bounds.map(({ value, says }) => ({
        yAxis: value,
        lineStyle: { color: ink.bound, type: "solid", width: 1.5 },
        label: {
          ...label,
          color: ink.bound,
          formatter: () => `${truncateEnd(says, 30)} ${valueText(value, unit)}`,
          position: "insideStartTop",
        },
      })),
    ],
  };
}

const lineValues = ({ points }: Line): readonly number[] =>
  points.flatMap(([, value]) => (value === null ? [] : [value]));
