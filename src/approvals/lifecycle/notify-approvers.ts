// Lifecycle step that notifies approvers, one escalation level at a time.
// Nobody is notified twice at one level, and a level is postponed while somebody is looking.

import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { audit } from "./audit-events.ts";
import { withPeople } from "./call.ts";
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
  const { ring: which, mentioned, named, why } = event;
  const userIds = new Set([...(request.asked?.userIds ?? []), ...people.map((person) => person.userId)]);
  const reached = which === "turn" ? rung : which;
  const isCall = (which === 1 || which === "turn") && request.called !== undefined;
  const next: Request = {
    ...request,
    asked: { ...request.asked, rung: reached, userIds: [...userIds] },
    ...(isCall ? { called: withPeople(request.called, people) } : {}),
  };
  const details = { ring: which === "turn" ? 1 : which, asked: people.map((person) => person.userId), why };
  return {
    request: next,
    effects: [
      audit("approvers.asked", next, { details }),
      { kind: "ask", ring: which, mentioned, named, why },
      { kind: "card" },
    ],
  };
}

/** Postpones each level only once, so saying "I'm looking" can't keep the others from being notified. */
function postponeWhileLooking(request: Request, due: EscalationLevel, now: number): Applied | Refusal | null {
  const putOff = request.asked?.putOff;
  if (putOff?.ring === due) {
    if (now >= putOff.until) return null;
    return refuse("already-so", `Reminder ${due} of ${request.id} is postponed.`, requestDetailsHint(request));
  }
  if (due === 1 || !isLooking(request, now)) return null;
  const until = now + postponeMs;
  const before = request.asked ?? { rung: 0, userIds: [] };
  const next: Request = { ...request, asked: { ...before, putOff: { ring: due, until } } };
  return { request: next, effects: [escalationJob(next, `${due}-later`, until), { kind: "card" }] };
}
