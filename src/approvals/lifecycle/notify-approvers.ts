// Lifecycle step that notifies approvers, one escalation level at a time.
// Nobody is notified twice at one level, and a level is postponed while somebody is looking.

import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { auditEffect } from "./audit-events.ts";
import { addNotifiedPeople } from "./call.ts";
import { escalationJob, postponeMs } from "./escalation.ts";
import type { Applied, EscalationLevel, LifecycleContext, LifecycleEvent } from "./events.ts";
import { isLooking } from "./looking.ts";
import { requestDetailsHint } from "./messages.ts";

type EscalationEvent = Extract<LifecycleEvent, { kind: "ring" }>;

/** Repeating a level notifies nobody. The caller has just checked that the given people can approve. */
export function notifyLevel(request: Request, event: EscalationEvent, { now }: LifecycleContext): Applied | Refusal {
  const rung = request.asked?.rung ?? 0;
  if (request.state !== "pending" || request.version !== event.version)
    return refuse(
      "already-so",
      `${request.id} needs no reminder: it is ${request.state}.`,
      requestDetailsHint(request),
    );
  if (event.ring !== "turn") {
    if (event.ring <= rung)
      return refuse(
        "already-so",
        `Reminder ${event.ring} of ${request.id} was already sent.`,
        requestDetailsHint(request),
      );
    const postponed = postponeWhileLooking(request, event.ring, now);
    if (postponed !== null) return postponed;
  }
  const people = [...event.mentioned, ...event.named];
  // A level that notifies nobody is not stored, so the request stays unchanged.
  if (people.length === 0 && event.ring !== 3)
    return refuse("already-so", `Nobody new can approve ${request.id} now.`, requestDetailsHint(request));
  const { ring: level, mentioned, named, why } = event;
  const userIds = new Set([...(request.asked?.userIds ?? []), ...people.map((person) => person.userId)]);
  const lastLevel = level === "turn" ? rung : level;
  const isCall = (level === 1 || level === "turn") && request.called !== undefined;
  const next: Request = {
    ...request,
    asked: { ...request.asked, rung: lastLevel, userIds: [...userIds] },
    ...(isCall ? { called: addNotifiedPeople(request.called, people) } : {}),
  };
  const details = { ring: level === "turn" ? 1 : level, asked: people.map((person) => person.userId), why };
  return {
    request: next,
    effects: [
      auditEffect("approvers.asked", next, { details }),
      { kind: "ask", ring: level, mentioned, named, why },
      { kind: "card" },
    ],
  };
}

/** Postpones each level only once, so saying "I'm looking" can't keep the others from being notified. */
function postponeWhileLooking(request: Request, level: EscalationLevel, now: number): Applied | Refusal | null {
  const putOff = request.asked?.putOff;
  if (putOff?.ring === level) {
    if (now >= putOff.until) return null;
    return refuse("already-so", `Reminder ${level} of ${request.id} is postponed.`, requestDetailsHint(request));
  }
  if (level === 1 || !isLooking(request, now)) return null;
  const until = now + postponeMs;
  const before = request.asked ?? { rung: 0, userIds: [] };
  const next: Request = { ...request, asked: { ...before, putOff: { ring: level, until } } };
  return { request: next, effects: [escalationJob(next, `${level}-later`, until), { kind: "card" }] };
}
