// Finds when a command that hours, calendars or freezes refuse now will be allowed.
import type { Decision, Policy, Question } from "../../core/policy/policy.ts";
import { dayMs } from "../../core/time/duration.ts";
import { localTime } from "../freezes/freeze.ts";
import type { Span } from "../freezes/local-time.ts";
import { type Edge, edgesOfWindow, timeEdges } from "../freezes/time-edges.ts";
import { formatTimeOfDay } from "../quorum/hours.ts";
import { decidePolicy } from "./policy.ts";

/** How far ahead to search: two weeks of hours, and every end of a holiday within them. */
const daysAhead = 14;
const weekdays = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

export interface OpensAt extends Edge {
  readonly decision: Exclude<Decision, { kind: "deny" }>;
}

/** The first moment at which the same question is not refused; null when none is near, or it is not refused now. */
export function findAllowedTime(policy: Policy, question: Question): OpensAt | null {
  if (decidePolicy(policy, question).kind !== "deny") return null;
  const span = { from: question.now, days: daysAhead };
  for (const { at, zone } of policyEdges(policy, span)) {
    const decision = decidePolicy(policy, { ...question, now: at });
    if (decision.kind !== "deny") return { at, zone, decision };
  }
  return null;
}

/** "It is allowed from 08:00 (Europe/Berlin)." */
export function formatOpensAt({ at, zone, decision }: OpensAt, now: number): string {
  const opening = localTime(at, zone);
  const isToday = opening.date === localTime(now, zone).date;
  const day = isToday ? "" : `${weekdays[opening.day - 1] ?? ""} ${opening.date} `;
  const prefix = decision.kind === "allow" ? "It is allowed" : "It is allowed with approvals";
  return `${prefix} from ${day}${formatTimeOfDay(opening.minute)} (${zone}).`;
}

/** Every beginning and end of a window, in order. */
function policyEdges({ rules, freezes, breakGlass }: Policy, span: Span): readonly Edge[] {
  const matches = [...rules, ...freezes, ...(breakGlass === undefined ? [] : [breakGlass])].map(({ match }) => match);
  const moments = [
    ...matches.flatMap((match) => timeEdges(match, span)),
    ...freezes.flatMap(({ window }) => edgesOfWindow(window, span)),
  ];
  const last = span.from + span.days * dayMs;
  const upcoming = moments.filter(({ at }) => at > span.from && at <= last);
  const unique = new Map(upcoming.map((moment) => [moment.at, moment]));
  return [...unique.values()].sort((a, b) => a.at - b.at);
}
