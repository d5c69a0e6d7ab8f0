// The type for a schedule's timing: cron expression, time zone and undo time.

export interface Timing {
  /** A cron expression of five fields. */
  readonly cron: string;
  /** IANA zone. */
  readonly zone: string;
  /** The time of day at which the change is undone, in minutes after local midnight. null if it stays. */
  readonly backAtMinute: number | null;
  /** The days on which it is undone, with 0 for Monday. Without them: the next time that the clocks show that minute. */
  readonly backOnDays?: readonly number[];
  /** The readable form, which parses back to the same: "weekdays at 01:30 Europe/Berlin until 06:00". */
  readonly words: string;
}
