// Caches the on-call schedules: each is refreshed from its source, and used until it is too old.

import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import type { OnCall, OnCallShifts, Shift, ShiftSource } from "../../core/ports/on-call.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import { dayMs } from "../../core/time/duration.ts";
import { orCommands } from "../../core/verbs/command-text.ts";

export interface Schedule {
  readonly name: string;
  readonly source: ShiftSource;
  /** How often its source is asked. */
  readonly refreshMs: number;
  /** An older answer is not used. */
  readonly maxAgeMs: number;
}

interface CachedShifts {
  readonly shifts: readonly Shift[];
  readonly at: number;
}

/** Reaches far enough back for the start of a current shift, and far enough ahead for the end of the next one. */
const backMs = 14 * dayMs;
const aheadMs = 30 * dayMs;
/** A source that did not answer is not asked again at every lookup of a person. */
const retryAfterMs = 30_000;

export function makeOnCall(schedules: readonly Schedule[], { clock, log }: { clock: Clock; log: Log }): OnCall {
  const readers = new Map(schedules.map((schedule) => [schedule.name, cachedSchedule(schedule, { clock, log })]));
  const names = schedules.map((schedule) => schedule.name);
  return {
    schedules: () => names,
    async onShift(name, at) {
      const shifts = await readers.get(name)?.();
      if (shifts === undefined) return noSuchSchedule(name, names);
      return isRefusal(shifts) ? shifts : shiftsAt(shifts, at);
    },
  };
}

/** Concurrent callers share one call to the source. */
function cachedSchedule(
  { name, source, refreshMs, maxAgeMs }: Schedule,
  { clock, log }: { clock: Clock; log: Log },
): () => Promise<readonly Shift[] | Refusal> {
  let cached: CachedShifts | null = null;
  let refused: { readonly refusal: Refusal; readonly at: number } | null = null;
  let inFlight: Promise<void> | null = null;
  const warned = new Set<string>();
  const isWithin = (at: number | undefined, ms: number): boolean =>
    at !== undefined && clock.now() >= at && clock.now() - at < ms;
  const refresh = async (): Promise<void> => {
    const at = clock.now();
    const shifts = await source.between(at - backMs, at + aheadMs);
    if (isRefusal(shifts)) {
      if (refused === null) log.warn("an on-call schedule is not known", { schedule: name, why: shifts.message });
      refused = { refusal: shifts, at };
    } else {
      for (const message of source.warnings?.() ?? []) {
        if (!warned.has(message)) log.warn("an on-call schedule may be misread", { schedule: name, says: message });
        warned.add(message);
      }
      cached = { shifts, at };
      refused = null;
    }
  };
  return async () => {
    if (!isWithin(cached?.at, refreshMs) && !isWithin(refused?.at, retryAfterMs)) {
      inFlight ??= refresh().finally(() => {
        inFlight = null;
      });
      await inFlight;
    }
    if (cached !== null && isWithin(cached.at, maxAgeMs)) return cached.shifts;
    return refused?.refusal ?? scheduleUnknownRefusal(name);
  };
}

export function scheduleUnknownRefusal(name: string, why = "its server has not answered for too long"): Refusal {
  return refuse(
    "schedule-unknown",
    `Can't read the on-call schedule “${name}”: ${why}.`,
    "Until it works, everyone who can approve is notified. The bot's admin finds the cause in its log.",
  );
}

function noSuchSchedule(name: string, names: readonly string[]): Refusal {
  if (names.length === 0)
    return refuse(
      "no-such-schedule",
      "No on-call schedule is configured.",
      "The bot's admin can add one under onCall in the configuration.",
    );
  const near = nearest(name, names);
  const choices = near.map((similar) => ({ label: similar, command: `oncall ${similar}` }));
  const hint =
    near.length > 0
      ? `Did you mean ${orCommands(near.map((similar) => `oncall ${similar}`))}?`
      : `Schedules are ${names.join(", ")}.`;
  return withWrongValue(name, {
    ...refuse("no-such-schedule", `There is no on-call schedule “${name}”.`, hint, choices),
    cause: "no-such-name",
  });
}

/**
 * Finds who is on call now and who begins next in a list of shifts. It merges one person's overlapping or adjacent
 * shifts, so that the end is the real one.
 */
export function shiftsAt(shifts: readonly Shift[], at: number): OnCallShifts {
  const merged = mergeShifts(shifts);
  const now = merged.filter((shift) => shift.from <= at && at < shift.until);
  const later = merged.filter((shift) => shift.from > at);
  const soonest = Math.min(...later.map((shift) => shift.from));
  return { now, next: later.filter((shift) => shift.from === soonest) };
}

function mergeShifts(shifts: readonly Shift[]): readonly Shift[] {
  const people = Map.groupBy(shifts, (shift) => shift.userId ?? `: ${shift.label}`);
  return [...people.values()]
    .flatMap(mergePersonShifts)
    .sort((a, b) => a.from - b.from || (a.label < b.label ? -1 : 1));
}

function mergePersonShifts(shifts: readonly Shift[]): readonly Shift[] {
  const merged: Shift[] = [];
  for (const shift of [...shifts].sort((a, b) => a.from - b.from)) {
    if (shift.until <= shift.from) continue;
    const last = merged.at(-1);
    if (last === undefined || shift.from > last.until) merged.push(shift);
    else merged[merged.length - 1] = { ...last, until: Math.max(last.until, shift.until) };
  }
  return merged;
}
