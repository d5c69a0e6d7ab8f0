// Says whether others were told of a request, by its card or by the pager, and which call of the pager it still lacks.

import { activeBreakGlassUse, type Request } from "./request.ts";

export type CallReason = "votes" | "break-glass";

export interface PagerCall {
  readonly reason: CallReason;
  readonly version: number;
  /** The time of the use of break-glass that it tells of. */
  readonly usedAt?: number;
}

/** A new version keeps the position of the old card until its own is posted. */
export const hasCard = ({ postedAt, card }: Request): boolean => postedAt !== null && card.ts !== null;

/** Whether the pager has called for votes on this version, and no card was posted since. */
export function isPagedWithoutCard({ paged, version }: Pick<Request, "paged" | "version">): boolean {
  return paged?.version === version && paged.hasCardSince !== true;
}

/** Those who are called about break-glass must be able to deny it. */
export function isToldByPager(request: Request): boolean {
  return isPagedWithoutCard(request) || activeBreakGlassUse(request)?.pagedAt !== undefined;
}

/** The call that the request needs if Slack is down, or null. */
export function missingCall(request: Request): PagerCall | null {
  const { state, version } = request;
  if (state === "planned" || state === "pending")
    return hasCard(request) || isPagedWithoutCard(request) ? null : { reason: "votes", version };

  const use = state === "approved" ? activeBreakGlassUse(request) : null;
  return use === null || use.pagedAt !== undefined ? null : { reason: "break-glass", version, usedAt: use.at };
}
