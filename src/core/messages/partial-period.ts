// Begins an answer with its period, and with the reasons why it covers less than that.

import { dayMs, formatDuration, hourMs, minuteMs } from "../time/duration.ts";
import { formatMoment, formatPeriod, type Period } from "../time/period.ts";
import { sentence } from "../verbs/command-text.ts";
import type { Message } from "./message.ts";

/** Formats a duration in one unit, such as `45s` or `24h`. It rounds down, so that it never claims more than is covered. */
export function formatCovered(ms: number): string {
  if (ms >= hourMs && ms < 2 * dayMs) return `${Math.floor(ms / hourMs)}h`;
  const unit = ms >= 2 * dayMs ? dayMs : ms >= minuteMs ? minuteMs : 1_000;
  return formatDuration(Math.floor(ms / unit) * unit);
}

/** Returns a text such as "the 30d asked for". */
export const formatAsked = ({ fromMs, untilMs, zone }: Period): string =>
  `the ${zone === null ? formatDuration(untilMs - fromMs) : "period"} asked for`;

/** Returns a text such as "only the last 24h of the 30d asked for". Only the time from `coveredFromMs` is covered. */
export function formatShortfall(coveredFromMs: number, period: Period): string {
  const { fromMs, untilMs, zone } = period;
  if (zone === null)
    return `only the last ${formatCovered(untilMs - coveredFromMs)}${fromMs === 0 ? "" : ` of ${formatAsked(period)}`}`;
  const since = `since ${formatMoment(coveredFromMs, zone)}`;
  return coveredFromMs < untilMs ? `only the part ${since}` : `none of the period, only the time ${since}`;
}

/** States a period with dates above the answer, so that nobody has to guess what “last week” was taken for. */
export function withPeriod(answer: Message, period: Period): Message {
  if (period.zone === null) return answer;
  return { ...answer, parts: [{ kind: "text", text: [`Period: ${formatPeriod(period)}`] }, ...answer.parts] };
}

/** Also puts the first gap in the summary, since a notification shows nothing else. */
export function withGapsFirst(answer: Message, gaps: readonly string[] = []): Message {
  if (gaps.length === 0) return answer;
  return {
    ...answer,
    summary: `${gaps[0]} ${answer.summary}`,
    parts: [{ kind: "text", icon: "warn", text: sentence(gaps.join(" ")) }, ...answer.parts],
  };
}
