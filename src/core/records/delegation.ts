// A delegation: somebody lends their own groups to somebody else for a while, for countersigning and for nothing else.
import type { DelegationId, GroupName } from "../ids.ts";
import type { PersonRef } from "../person.ts";

export interface Delegation {
  readonly id: DelegationId;
  readonly from: PersonRef;
  readonly to: PersonRef;
  readonly groups: readonly GroupName[];
  readonly reason: string;
  readonly madeAt: number;
  /** First moment at which it no longer counts; nothing needs to happen for that. */
  readonly until: number;
  /** Taken back before its time. */
  readonly endedAt: number | null;
}

export function isInForce({ madeAt, until, endedAt }: Delegation, now: number): boolean {
  return endedAt === null && now >= madeAt && now < until;
}
