// The port that tells who is on call in a named schedule, whichever system provides it.
import type { Refusal } from "../refusal.ts";

/** One person's time on call. Back-to-back periods are one shift. */
export interface Shift {
  /** Slack's member id; null for somebody whom the configuration does not map to one. */
  readonly userId: string | null;
  /** The schedule provider's name for them. For display only. */
  readonly label: string;
  /** The start, inclusive, in ms. */
  readonly from: number;
  /** The end, exclusive, in ms. */
  readonly until: number;
}

/** Who is on a schedule now, and who begins next. */
export interface OnCallShifts {
  /** The current shifts: several if they overlap, none during a gap. */
  readonly now: readonly Shift[];
  /** The shifts that begin next, all at the same time. Empty if none is known. */
  readonly next: readonly Shift[];
}

export interface OnCall {
  /** Names, in the configuration's order. */
  schedules(): readonly string[];
  /**
   * Refuses with `no-such-schedule` for an unknown name. Refuses with `schedule-unknown` if the provider has not
   * answered within the schedule's maximum age; then nobody counts as on call.
   */
  onShift(schedule: string, at: number): Promise<OnCallShifts | Refusal>;
}

/** The provider of one schedule: a rotation in the configuration, a calendar or an on-call service. */
export interface ShiftSource {
  /**
   * Returns every shift that overlaps the range, in any order and possibly clipped to it. Refuses with
   * `schedule-unknown` if the shifts can't be read. It never throws, keeps to its own timeout, and is safe to repeat.
   */
  between(from: number, until: number): Promise<readonly Shift[] | Refusal>;
  /** Sentences for the admin about what the last answer may have misread. */
  warnings?(): readonly string[];
}
