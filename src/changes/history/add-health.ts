// Adds what a check saw to a history: when harm began, that it has ended, and the last good level.

import type { GoodLevel, HarmOnset, History } from "../../core/records/workload-history.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { findStanding } from "./fields.ts";
import { findSuspects } from "./suspects.ts";

export interface SeenHealth {
  readonly at: number;
  readonly onsets: readonly HarmOnset[];
  /** The kinds of harm that are known to be absent. */
  readonly absent: readonly HarmOnset["kind"][];
  /** The level before the change that is checked, if that was a good one. */
  readonly before?: GoodLevel;
}

/** Harm that no check has seen for this long may have ended and begun again. */
const maxGapMs = 5 * minuteMs;
/** A check may run every few seconds, and need not store each time. */
const renewMs = 30_000;

export function addHealth(history: History, seen: SeenHealth, windowMs: number): History {
  const open = history.harms.filter(({ kind }) => !seen.absent.includes(kind));
  const continued = seen.onsets.map((onset): HarmOnset => {
    const known = open.find(({ kind }) => kind === onset.kind);
    if (known === undefined || onset.by < known.from || isNewHarm(history, { known, onset }, windowMs)) return onset;
    return seen.at - known.seenAt < renewMs ? known : { ...known, seenAt: seen.at };
  });
  const unseen = open.filter(({ kind }) => !continued.some((onset) => onset.kind === kind));
  const harms = [...unseen, ...continued].sort((a, b) => a.kind.localeCompare(b.kind));
  const { before } = seen;
  const { lastGood } = history;
  const isNewLevel =
    before !== undefined &&
    (lastGood === undefined || (isNewer(before, lastGood) && harms.every(({ by }) => by > before.at)));
  return { ...history, harms, ...(isNewLevel && { lastGood: before }) };
}

/** The metrics may have missed the first check. */
const isNewer = (level: GoodLevel, known: GoodLevel): boolean =>
  level.at > known.at || (level.at === known.at && known.requests === undefined);

/** Pods that replace failing ones fail anew. It is the same harm while anything that may have caused it still holds. */
function isNewHarm(
  { writes }: History,
  { known, onset }: Record<"known" | "onset", HarmOnset>,
  windowMs: number,
): boolean {
  if (onset.from <= known.from) return false;
  if (onset.from - known.seenAt > maxGapMs || onset.isImage !== known.isImage) return true;
  const earlier = writes.filter(({ at }) => at < onset.by);
  if (earlier.every(({ at }) => at < known.by)) return false;
  return findSuspects(writes, known, windowMs).every((write) => findStanding(write, earlier).kind === "replaced");
}
