// The days of a week as people write them, from Monday, which is 1 to the clock.
export const weekdays: readonly string[] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

export function weekdayNumber(day: string): number {
  return weekdays.indexOf(day) + 1;
}
