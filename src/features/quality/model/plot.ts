// Plots the quality scores of datasets over time.
import type { Attachment } from "../../../core/messages/message.ts";
import type { Picture } from "../../../core/messages/picture.ts";
import { plotFile } from "../../../core/messages/plot-file.ts";
import { shortName } from "./dataset.ts";
import type { DatasetStatus } from "./find.ts";
import { scoreOf } from "./gate.ts";

/** More lines can't be told apart on a phone. The worst datasets come first. */
const maxLines = 6;

/** One score is no trend, so it gets no line. */
export function plotOf(
  statuses: readonly DatasetStatus[],
  { now, zone }: { readonly now: number; readonly zone: string },
): readonly Attachment[] {
  const scored = statuses.filter(({ ended }) => ended.filter(({ tally }) => tally !== null).length > 1);
  const series = scored.slice(0, maxLines).map(({ dataset, ended }) => ({
    name: shortName(dataset.ref),
    points: ended.toReversed().map(({ at, tally }) => [at, tally === null ? null : scoreOf(tally)] as const),
  }));
  if (series.length === 0) return [];
  const title = `Checks that passed${scored.length > maxLines ? `, ${maxLines} of ${scored.length} datasets` : ""}`;
  const times = series.flatMap(({ points }) => points.map(([at]) => at));
  const span = { fromMs: Math.min(...times), untilMs: Math.max(now, ...times) };
  const picture: Picture = { title, unit: "share", ...span, zone, series, moments: [], bounds: [] };
  const lines = series.map(({ name, points }) => {
    const scores = points.map(([, score]) => (score === null ? "-" : `${Math.floor(score * 100)}%`));
    return `${name}, oldest first: ${scores.join(" ")}`;
  });
  return [plotFile(picture, lines.join("\n"))];
}
