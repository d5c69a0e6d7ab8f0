// Checks whether a log or trace system has any data from the start of a long period, because none reports its retention.

import { formatAsked, formatCovered } from "../../../core/messages/partial-period.ts";
import { hourMs, minuteMs } from "../../../core/time/duration.ts";
import type { Period } from "../../../core/time/period.ts";

interface Range {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Every system keeps this much, and a shorter period is not worth another query. */
const minRetentionMs = 6 * hourMs;

/** Returns the first tenth of the period, in whole minutes, or null if it is certainly retained. */
export function retentionProbeRange({ fromMs, untilMs }: Range, now = untilMs): Range | null {
  if (now - fromMs <= minRetentionMs + minuteMs) return null;
  // A quiet service may write nothing for some minutes, so a short period is probed for half an hour.
  const probeMs = Math.max(Math.ceil((untilMs - fromMs) / 10 / minuteMs) * minuteMs, 30 * minuteMs);
  return { fromMs, untilMs: Math.min(untilMs, fromMs + probeMs) };
}

/** Formats the warning for a period whose start has no data, such as "Loki has no line of shop/checkout". */
export function emptyStartGap(missingText: string, start: Range, period: Period): string {
  const first = formatCovered(start.untilMs - start.fromMs);
  return `This may not cover ${formatAsked(period)}: ${missingText} from the first ${first} of it, and may not keep that much.`;
}
