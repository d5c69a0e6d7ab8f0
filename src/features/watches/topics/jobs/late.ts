// Decides whether a schedule has missed a start, or from when a start will count as missed.
import { hourMs, minuteMs } from "../../../../core/time/duration.ts";
import { nextStartIn, splitZone } from "../../../../kubernetes/cron-in-zone.ts";
import { hasEnded, type Run, type Timetable } from "./series.ts";

export interface DueStart {
  /** The time of the next start. */
  readonly at: number;
  /** From this time on, the start counts as missed. */
  readonly lateAt: number;
  /** The unfinished run that keeps it from starting. */
  readonly blockedBy: Run | null;
}

/** From UTC−12:00 to UTC+14:00. */
const allOffsets = Array.from({ length: 105 }, (_, index) => (index - 48) * 15 * minuteMs);
/** How long a run may block others if no earlier run shows the usual duration. */
const longRunMs = 10 * minuteMs;

/** Returns null if the schedule never starts, or if the bot can't parse it. */
export function nextDue(timetable: Timetable, runs: readonly Run[]): DueStart | null {
  const { lastStart, editedAt, planned = 0, forbidsOverlap, deadlineMs, graceMs } = timetable;
  const { cron, zone } = splitZone(timetable.schedule, timetable.zone);
  const offsets = zone === "" ? possibleOffsets(timetable, cron) : [];
  const nextStartAfter = (after: number): number | null => {
    const start = nextStartIn(cron, zone || "UTC", after);
    // The controller's unknown zone may have set its clocks back by an hour.
    const others = offsets.map((offset) => (nextStartIn(cron, "UTC", after + offset) ?? 0) - offset + hourMs);
    return start === null ? null : Math.max(start, ...others);
  };
  // A manual run counts as a start. A start that had to wait for another run was skipped on purpose.
  const from = Math.max(lastStart, editedAt, ...runs.map((run) => (forbidsOverlap && run.endedAt) || run.startedAt));
  const at = planned > from ? planned : nextStartAfter(from);
  if (at === null) return null;
  const following = nextStartAfter(at) ?? at;
  const blockedBy = forbidsOverlap ? (runs.find((run) => !hasEnded(run)) ?? null) : null;
  const waitsUntil =
    blockedBy === null
      ? Math.min(at + deadlineMs, following)
      : // One skipped start is what Forbid is for, and so are more if its runs always take that long.
        Math.max(following, blockedBy.startedAt + (2 * longestSuccess(runs) || longRunMs));
  return { at, lateAt: waitsUntil + graceMs, blockedBy };
}

/** Controllers nearly always run in UTC. If the last start doesn't fit UTC, this returns the offsets that it fits. */
function possibleOffsets({ lastStart, graceMs }: Timetable, cron: string): readonly number[] {
  const matchesLastStart = (offset: number) =>
    (nextStartIn(cron, "UTC", lastStart + offset - graceMs) ?? 0) <= lastStart + offset;
  return lastStart === 0 || cron.startsWith("@every") || matchesLastStart(0) ? [] : allOffsets.filter(matchesLastStart);
}

const longestSuccess = (runs: readonly Run[]): number =>
  Math.max(
    0,
    ...runs.map(({ outcome, startedAt, endedAt }) => (outcome === "succeeded" ? (endedAt ?? 0) - startedAt : 0)),
  );
