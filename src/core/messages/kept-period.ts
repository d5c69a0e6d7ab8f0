// Explains why the bot's own records cover less than the requested period.

import type { KeptSince } from "../ports/requests.ts";
import { formatCovered, formatShortfall } from "./partial-period.ts";

export interface Period {
  readonly now: number;
  /** The length of the requested period. If it is absent, the period is all time. */
  readonly askedMs: number | undefined;
}

export const formatLastPeriod = (from: number, { now, askedMs }: Period): string =>
  askedMs === undefined ? `only the last ${formatCovered(now - from)}` : formatShortfall(now - from, askedMs);

/** Explains why the records begin after the period does. `things` is a plural noun, such as "incidents". */
export function retentionGaps(kept: KeptSince | undefined, things: string, period: Period): readonly string[] {
  if (kept === undefined) return [];
  const why = kept.why === "pruned" ? `older ${things} were pruned` : "the bot's records begin then";
  return [`This is complete for ${formatLastPeriod(kept.at, period)}: ${why}.`];
}
