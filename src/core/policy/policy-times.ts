// Types for the weekly hours and calendars that rules and freezes use.

/** A weekly time window in one time zone. */
export interface WeeklyWindow {
  readonly kind: "weekly";
  readonly zone: string;
  /** ISO weekdays on which it begins: Monday is 1. */
  readonly days: readonly number[];
  /** Minutes after local midnight; an end before its beginning is on the next day. */
  readonly fromMinute: number;
  readonly untilMinute: number;
}

/** A named set of days, such as public holidays. Each day runs from local midnight to local midnight. */
export interface Calendar {
  readonly name: string;
  readonly zone: string;
  /** `2026-12-24`, both ends included. */
  readonly days: readonly { readonly from: string; readonly until: string }[];
}
