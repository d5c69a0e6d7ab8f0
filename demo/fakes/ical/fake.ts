// A fake iCalendar feed with one weekly on-call shift of one person.

import type { CalendarSettings } from "../../../src/integrations/ical/calendar.ts";
import type { FakeSystem } from "../system/fake.ts";

const text = [
  "BEGIN:VCALENDAR",
  "VERSION:2.0",
  "PRODID:stand-in",
  "BEGIN:VEVENT",
  "UID:1",
  "DTSTART:20260105T080000Z",
  "DURATION:P7D",
  "RRULE:FREQ=WEEKLY",
  "SUMMARY:ana",
  "END:VEVENT",
  "END:VCALENDAR",
  "",
].join("\r\n");

export const fakeCalendar: FakeSystem<CalendarSettings> = {
  settings: { name: "leads", people: new Map([["ana", "U0ANA0001"]]) },
  answer: () => ({ status: 200, text }),
};
