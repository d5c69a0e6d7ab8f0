// Checks whether a log or trace system has any data from the start of a long period, because none reports its retention.

import { formatCovered } from "../../../core/messages/partial-period.ts";
import { formatDuration, hourMs, minuteMs } from "../../../core/time/duration.ts";

interface Range {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Every system keeps this much, and a shorter period is not worth another query. */
const minRetentionMs = 6 * hourMs;

/** Returns the first tenth of the period, in whole minutes, or null if it is certainly retained. */
export function retentionProbeRange({ fromMs, untilMs }: Range): Range | null {
  if (untilMs - fromMs <= minRetentionMs + minuteMs) return null;
  return { fromMs, untilMs: fromMs + Math.ceil((untilMs - fromMs) / 10 / minuteMs) * minuteMs };
}

/** Formats the warning for a period whose start has no data, such as "Loki has no line of shop/checkout". */
export function emptyStartGap(missingText: string, start: Range, askedMs: number): string {
  const first = formatCovered(start.untilMs - start.fromMs);
  return `This may not cover the ${formatDuration(askedMs)} asked for: ${missingText} from the first ${first} of it, and may not keep that much.`;
}
