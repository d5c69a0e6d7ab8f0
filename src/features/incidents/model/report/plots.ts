// Names and describes the plots of an incident report, and fits a plot to the span of the incident.

import type { Picture } from "../../../../core/messages/picture.ts";
import type { Incident } from "../../../../core/records/incident.ts";
import { valueText } from "../../../../core/text/value-text.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import { zonedText } from "../message-parts.ts";

/** The time shown before and after the incident, to show what is normal. */
export const marginMs = 15 * minuteMs;

export const plotName = (id: string, index: number): string => `${id}-plot-${index + 1}.png`;

export function plotText({ title, series, unit, fromMs, untilMs }: Picture, zone: string): string {
  const points = series.flatMap((one) => one.points.flatMap(([at, value]) => (value === null ? [] : [{ at, value }])));
  const [peak] = points.sort((a, b) => b.value - a.value);
  const highest =
    peak === undefined ? "No values." : `Peak: ${valueText(peak.value, unit)} at ${zonedText(peak.at, zone)}.`;
  return `${title}, from ${zonedText(fromMs, zone)} to ${zonedText(untilMs, zone)}. ${highest}`;
}

/**
 * Cuts the plot shortly after the incident's end and marks its milestones. Metrics are read until now, which may be
 * much later.
 */
export function overIncident(picture: Picture, { declaredAt, mitigatedAt, endedAt }: Incident, zone: string): Picture {
  const untilMs = Math.min(picture.untilMs, (endedAt ?? picture.untilMs) + marginMs);
  const moments = Object.entries({ declared: declaredAt, mitigated: mitigatedAt, resolved: endedAt }).flatMap(
    ([says, atMs]) => (atMs === null ? [] : [{ atMs, says }]),
  );
  const series = picture.series.map(({ name, points }) => ({ name, points: points.filter(([at]) => at <= untilMs) }));
  return { ...picture, untilMs, zone, moments, series };
}
