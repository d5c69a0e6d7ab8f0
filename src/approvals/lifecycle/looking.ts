// Lifecycle steps for the card's "I'm looking" mark, which tells other approvers to wait. It grants no rights.
import { toPersonRef } from "../../core/person.ts";
import { activeVotes, type Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { checkVote } from "../quorum/may-vote.ts";
import { auditEffect } from "./audit-events.ts";
import type { Applied, EventOfKind, LifecycleContext } from "./events.ts";
import { auditEnd, withoutMarks } from "./looking-marks.ts";
import { requestDetailsHint } from "./messages.ts";

/** The mark expires if the person has not voted within this time. */
const lookingMs = 15 * minuteMs;

export function isLooking(request: Request, now: number): boolean {
  return (request.looking ?? []).some((mark) => now < mark.until);
}

/** Allowed only for a person whose approval could count now. */
export function startLooking(
  request: Request,
  { by }: EventOfKind<"look">,
  context: LifecycleContext,
): Applied | Refusal {
  const { now } = context;
  if (request.state !== "pending")
    return refuse("request-over", `${request.id} no longer needs approvals.`, requestDetailsHint(request));
  const refusal = checkVote(request, { human: by.human, choice: "approve" }, context);
  if (refusal !== null) return refusal;
  if (activeVotes(request).some((vote) => vote.human === by.human))
    return refuse(
      "already-voted",
      `You have already voted on ${request.id}.`,
      "To change your vote, press “Take my vote back” on its card.",
    );
  const others = (request.looking ?? []).filter((mark) => now < mark.until);
  if (others.some((mark) => mark.by.human === by.human))
    return refuse(
      "already-so",
      `The card of ${request.id} already says that you are looking.`,
      "Approve or deny it, or press “Not me”.",
    );
  const until = now + lookingMs;
  const next: Request = { ...request, looking: [...others, { by: toPersonRef(by), since: now, until }] };
  const id = `look-over:${request.id}:${request.version}:${request.revision}`;
  return {
    request: next,
    effects: [
      auditEffect("look.started", next, { by, details: { until } }),
      { kind: "schedule", job: "look-over", id, dueAt: until },
      { kind: "card" },
    ],
  };
}

export function stopLooking(request: Request, { by }: EventOfKind<"look-away">): Applied | Refusal {
  const ownMark = (request.looking ?? []).find((mark) => mark.by.human === by.human);
  if (ownMark === undefined)
    return refuse(
      "already-so",
      `The card of ${request.id} does not say that you are looking.`,
      requestDetailsHint(request),
    );
  return {
    request: withoutMarks(request, [ownMark]),
    effects: [auditEnd(request, ownMark, "said so", by), { kind: "card" }],
  };
}

/** Removes the marks that have expired. */
export function expireLooking(request: Request, { now }: LifecycleContext): Applied | Refusal {
  const expired = (request.looking ?? []).filter((mark) => now >= mark.until);
  if (expired.length === 0)
    return refuse("already-so", `Nobody stopped looking at ${request.id}.`, requestDetailsHint(request));
  return {
    request: withoutMarks(request, expired),
    effects: [...expired.map((mark) => auditEnd(request, mark, "time is over")), { kind: "card" }],
  };
}
