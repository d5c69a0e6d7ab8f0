// Types for break-glass (running a request without its approvals): the permission, a use and its review.

import type { GroupName, HumanId, RequestId } from "../ids.ts";
import type { Digest } from "../json/digest.ts";
import type { Assurance, PersonRef } from "../person.ts";
import type { Match, ReasonRule } from "../policy/match.ts";
import type { LongSqlRisk, RiskKind } from "../policy/risk.ts";

/** The break-glass permission in the policy. It only replaces missing approvals: what a rule denies stays denied. */
export interface BreakGlass {
  readonly groups: readonly GroupName[];
  /** Every object of the plan must match. */
  readonly match: Match;
  /** A plan with one of these risk facts can't use break-glass. */
  readonly exceptRisks: readonly RiskKind[];
  /** The request must start within this time, or the use is void. */
  readonly startWithinMs: number;
  /** The longest access that break-glass can grant. null uses the catalogue's limit. */
  readonly maxForMs: number | null;
  readonly reason: ReasonRule;
  /** Channels that are notified besides the audit channel. At least one. */
  readonly tell: readonly string[];
  /** The minimum assurance. From `linked` on, weakly known groups do not count. */
  readonly assurance: Assurance;
  readonly throughFreezes: boolean;
  /** Free commands in pods can run this way too. */
  readonly freeCommands?: true;
  readonly longSql?: readonly LongSqlRisk[];
  /** How many unreviewed uses one person may have. The next is refused. */
  readonly openUses: number;
  readonly review: ReviewRule;
}

interface ReviewRule {
  readonly group: GroupName;
  /** How many people must review a use. Whoever used it, requested the change or wrote it never counts. */
  readonly count: number;
  readonly withinMs: number;
  /** A group that is notified when the review is overdue, and may review too. null: none. */
  readonly escalateTo: GroupName | null;
}

/** One use of break-glass, stored with its request. It is bound to the version and digest that were confirmed. */
export interface BreakGlassUse {
  readonly by: PersonRef;
  readonly at: number;
  readonly reason: string;
  /** The approvals that were missing, in words. */
  readonly skipped: string;
  readonly version: number;
  readonly digest: Digest;
  readonly throughFreezes: boolean;
  /** When it stopped counting without having run, or null. */
  readonly voidedAt: number | null;
  /** When the pager took the call about it, because Slack was down. */
  readonly pagedAt?: number;
}

export const reviewId = (request: RequestId, usedAt: number): string => `${request}:${usedAt}`;

/** The outbox key of a message about a use or its review. */
export const breakGlassKey = (about: string, review: string, channelId: string): string =>
  `break-glass:${about}:${review}:${channelId}`;

export type ReviewState = "open" | "ok" | "not-ok";

interface Verdict {
  readonly by: PersonRef;
  readonly ok: boolean;
  readonly reason: string;
  readonly at: number;
}

/** The review of one use. It stays open until enough people have given a verdict. */
export interface Review {
  readonly id: string;
  readonly revision: number;
  readonly request: RequestId;
  readonly title: string;
  readonly by: PersonRef;
  /** The requester and the authors, who can't review it either. */
  readonly concerned: readonly HumanId[];
  readonly reason: string;
  readonly at: number;
  readonly dueAt: number;
  /** The review rule at the time of the use. */
  readonly rule: ReviewRule;
  readonly verdicts: readonly Verdict[];
  readonly state: ReviewState;
  readonly remindedAt: number | null;
  readonly overdueAt: number | null;
}
