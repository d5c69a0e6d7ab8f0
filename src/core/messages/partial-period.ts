// Begins an answer with the reasons why it covers less than the period that was asked for.

import { dayMs, formatDuration, hourMs, minuteMs } from "../time/duration.ts";
import { sentence } from "../verbs/command-text.ts";
import type { Message } from "./message.ts";

/** Formats a duration in one unit, such as `45s` or `24h`. It rounds down, so that it never claims more than is covered. */
export function formatCovered(ms: number): string {
  if (ms >= hourMs && ms < 2 * dayMs) return `${Math.floor(ms / hourMs)}h`;
  const unit = ms >= 2 * dayMs ? dayMs : ms >= minuteMs ? minuteMs : 1_000;
  return formatDuration(Math.floor(ms / unit) * unit);
}

/** Returns a text such as "only the last 24h of the 30d asked for". */
export const formatShortfall = (coveredMs: number, askedMs: number): string =>
  `only the last ${formatCovered(coveredMs)} of the ${formatDuration(askedMs)} asked for`;

/** Also puts the first gap in the summary, since a notification shows nothing else. */
export function withGapsFirst(answer: Message, gaps: readonly string[] = []): Message {
  if (gaps.length === 0) return answer;
  return {
    ...answer,
    summary: `${gaps[0]} ${answer.summary}`,
    parts: [{ kind: "text", icon: "warn", text: sentence(gaps.join(" ")) }, ...answer.parts],
  };
}
