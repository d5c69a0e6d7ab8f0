// Short weekday names and their ISO numbers. Monday is 1.
export const weekdays: readonly string[] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

export const weekdayNames: readonly string[] = [
  "Monday",
  "Tuesday",
  "Wednesday",
  "Thursday",
  "Friday",
  "Saturday",
  "Sunday",
];

export function weekdayNumber(day: string): number {
  return weekdays.indexOf(day) + 1;
}
