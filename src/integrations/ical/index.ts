// Defines the iCalendar integration, which reads on-call schedules from a URL.
import { defineSystem } from "../system/define.ts";
import { checkShiftSource, schedules } from "../system/schedule.ts";
import { calendar } from "./calendar.ts";

export const ical = defineSystem({
  name: "ical",
  title: "Calendar",
  configured: schedules("ical", ({ name, url, people }) => ({ url, tokenEnv: null, settings: { name, people } })),
  hasSecretAddress: true,
  headers: { accept: "text/calendar" },
  open: calendar,
  examine: checkShiftSource,
  shifts: (source) => source,
});
