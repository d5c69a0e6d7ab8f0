// The port that tells who is on call in a named schedule, whichever system provides it.
import type { Refusal } from "../refusal.ts";

/** One person's time on call. Back-to-back periods are one shift. */
export interface Shift {
  /** Slack's member id; null for somebody whom the configuration does not map to one. */
  readonly userId: string | null;
  /** The schedule provider's name for them. For display only. */
  readonly label: string;
  /** First moment, in ms. */
  readonly from: number;
  /** First moment after it, in ms. */
  readonly until: number;
}

/** Who is on a schedule now, and who begins next. */
export interface OnCallShifts {
  /** Several where shifts overlap, none in a gap. */
  readonly now: readonly Shift[];
  /** Those that begin next, all at one moment; empty when nothing is known to begin. */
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
   * Every shift that overlaps the time, in any order; its ends may be cut to it. Refuses with `schedule-unknown` when that
   * cannot be known. Never throws, never takes longer than its own time limit; asking twice changes nothing.
   */
  between(from: number, until: number): Promise<readonly Shift[] | Refusal>;
  /** What its last answer may have misread, each a sentence for the admin. */
  warnings?(): readonly string[];
}
