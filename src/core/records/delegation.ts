// Types for delegations, in which a person lends their groups to another for a time, for approving only.
import type { DelegationId, GroupName } from "../ids.ts";
import type { PersonRef } from "../person.ts";

export interface Delegation {
  readonly id: DelegationId;
  readonly from: PersonRef;
  readonly to: PersonRef;
  readonly groups: readonly GroupName[];
  readonly reason: string;
  readonly madeAt: number;
  /** The first moment at which it no longer counts. It expires without any job. */
  readonly until: number;
  /** When it was ended early, or null. */
  readonly endedAt: number | null;
}

export function isInForce({ madeAt, until, endedAt }: Delegation, now: number): boolean {
  return endedAt === null && now >= madeAt && now < until;
}
