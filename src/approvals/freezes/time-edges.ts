// Lists the times at which a rule or a freeze may start or stop matching.
// They come from windows, hours, calendar days and expressions that read `now`.

import type { Match } from "../../core/policy/match.ts";
import type { Freeze } from "../../core/policy/policy.ts";
import { conditionChangeTimes } from "../cel/change-times.ts";
import { calendarBoundaries, hoursBoundaries, type Span } from "./local-time.ts";

export interface Edge {
  readonly at: number;
  readonly zone: string;
}

/** Unordered, and may hold duplicates. */
export function timeEdges(match: Match, span: Span): readonly Edge[] {
  const { hours = [], outside = [], calendars = [], outsideCalendars = [], if: condition } = match;
  return [
    ...[...hours, ...outside].flatMap((each) => hoursBoundaries(each, span).map((at) => ({ at, zone: each.zone }))),
    ...[...calendars, ...outsideCalendars].flatMap((each) =>
      calendarBoundaries(each, span).map((at) => ({ at, zone: each.zone })),
    ),
    ...(condition === undefined
      ? []
      : conditionChangeTimes(condition, span).map((at) => ({ at, zone: condition.zone }))),
  ];
}

export function edgesOfWindow(window: Freeze["window"], span: Span): readonly Edge[] {
  switch (window.kind) {
    case "between":
      return [window.from, window.until].map((at) => ({ at, zone: "UTC" }));
    case "weekly":
      return hoursBoundaries(window, span).map((at) => ({ at, zone: window.zone }));
    case "calendars":
      return window.calendars.flatMap((each) => calendarBoundaries(each, span).map((at) => ({ at, zone: each.zone })));
    default:
      return window satisfies never;
  }
}
