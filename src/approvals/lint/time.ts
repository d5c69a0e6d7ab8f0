// Checks that a policy's time zones and calendars exist, and that its hours and days can occur.
import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Calendar, Freeze, WeeklyWindow } from "../../core/policy/policy.ts";
import { dayMs } from "../../core/time/duration.ts";
import { isZone } from "../../core/time/zone.ts";
import { isWithin } from "../freezes/freeze.ts";
import { hoursBoundaries } from "../freezes/local-time.ts";

type Path = readonly (string | number)[];

export function timeProblems(match: Match, path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  const { hours = [], outside = [], calendars = [], outsideCalendars = [] } = match;
  const zones = [
    ...hours.flatMap((window, index) => zoneProblems(window.zone, [...path, "hours", index, "timeZone"])),
    ...outside.flatMap((window, index) => zoneProblems(window.zone, [...path, "outside", index, "timeZone"])),
    ...(match.if === undefined ? [] : zoneProblems(match.if.zone, ["policy", "timeZone"])),
  ];
  const found = [
    ...zones,
    ...unknownCalendarProblems(calendars, [...path, "calendars"], facts),
    ...unknownCalendarProblems(outsideCalendars, [...path, "outsideCalendars"], facts),
  ];
  if (zones.length > 0 || !areHoursEmpty(hours, outside)) return found;
  const message = "These hours never come: “outside” takes all of them away";
  return [...found, { path: [...path, "hours"], message }];
}

export function windowProblems(window: Freeze["window"], path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  switch (window.kind) {
    case "weekly":
      return zoneProblems(window.zone, [...path, "weekly", "timeZone"]);
    case "calendars":
      return unknownCalendarProblems(window.calendars, [...path, "calendars"], facts);
    case "between":
      return [];
    default:
      return window satisfies never;
  }
}

export function calendarProblems(calendar: Calendar, path: Path, now: number | undefined): readonly PolicyProblem[] {
  const zones = zoneProblems(calendar.zone, [...path, "timeZone"]);
  const backwards = calendar.days.flatMap(({ from, until }, index) =>
    until < from ? [{ path: [...path, "days", index], message: `It ends (${until}) before it begins (${from})` }] : [],
  );
  if (now === undefined || zones.length + backwards.length > 0) return [...zones, ...backwards];
  const last = calendar.days.reduce((latest, { until }) => (until > latest ? until : latest), "");
  // One day of grace, so the time zone does not matter.
  const today = new Date(now - dayMs).toISOString().slice(0, 10);
  if (last >= today) return [];
  const message = `All days of calendar “${calendar.name}” are over, the last one on ${last}: write the next ones`;
  return [{ path: [...path, "days"], message }];
}

function zoneProblems(zone: string, path: Path): readonly PolicyProblem[] {
  if (isZone(zone)) return [];
  const message = `“${zone}” is not an IANA time zone; write one such as Europe/Berlin or UTC`;
  return [{ path, message, actual: zone }];
}

function unknownCalendarProblems(
  calendars: readonly Calendar[],
  path: Path,
  facts: PolicyFacts,
): readonly PolicyProblem[] {
  const known = (facts.policy.calendars ?? []).map((calendar) => calendar.name);
  return calendars.flatMap(({ name }, index) =>
    known.includes(name)
      ? []
      : [{ path: [...path, index], message: `There is no calendar “${name}”`, actual: name, known }],
  );
}

/** Within one zone, any remaining hours start where an `hours` window starts or an `outside` window ends. */
function areHoursEmpty(hours: readonly WeeklyWindow[], outside: readonly WeeklyWindow[]): boolean {
  if (hours.length === 0 || outside.length === 0) return false;
  if (new Set([...hours, ...outside].map((window) => window.zone)).size > 1) return false;
  const week = { from: someMonday, days: 8 };
  const moments = [...hours, ...outside].flatMap((window) => hoursBoundaries(window, week));
  return !moments.some(
    (now) => hours.some((window) => isWithin(window, now)) && !outside.some((window) => isWithin(window, now)),
  );
}

/** No time zone changes its clocks in the week after this day. */
const someMonday = Date.UTC(2026, 0, 12);
