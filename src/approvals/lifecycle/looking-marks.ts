// Removes "I'm looking" marks from a request, and records why.

import type { Person } from "../../core/person.ts";
import { activeVotes, isOver, type Request, type ReviewClaim } from "../../core/records/request.ts";
import { auditEffect } from "./audit-events.ts";
import type { Applied, Effect } from "./events.ts";

/** Runs after every step. Removes the marks of people who voted, and all marks if the request ended or changed. */
export function pruneLooking(before: Request, stepped: Applied): Applied {
  const { request } = stepped;
  const looking = request.looking ?? [];
  if (looking.length === 0) return stepped;
  const endsAllMarks = isOver(request) || request.version !== before.version || request.state !== "pending";
  const voted = new Set(activeVotes(request).map((vote) => vote.human));
  const endedMarks = looking.filter((mark) => endsAllMarks || voted.has(mark.by.human));
  if (endedMarks.length === 0) return stepped;
  const why = (claim: ReviewClaim): string => (voted.has(claim.by.human) ? "voted" : "the request goes on");
  return {
    request: withoutMarks(request, endedMarks),
    effects: [...stepped.effects, ...endedMarks.map((mark) => auditEnd(request, mark, why(mark)))],
  };
}

export function withoutMarks(request: Request, removed: readonly ReviewClaim[]): Request {
  const { looking = [], ...rest } = request;
  const remaining = looking.filter((mark) => !removed.includes(mark));
  return remaining.length === 0 ? rest : { ...rest, looking: remaining };
}

export function auditEnd(request: Request, { by }: ReviewClaim, why: string, actor?: Person): Effect {
  return auditEffect("look.ended", request, {
    ...(actor === undefined ? {} : { by: actor }),
    details: { userId: by.userId, why },
  });
}
