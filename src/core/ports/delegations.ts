// The port through which verbs delegate a person's groups and take them back.

import type { DelegationId, GroupName } from "../ids.ts";
import type { Person } from "../person.ts";
import type { Delegation } from "../records/delegation.ts";
import type { Refusal } from "../refusal.ts";

export interface DelegationRequest {
  readonly from: Person;
  /** Slack's member id of the delegate. */
  readonly toUserId: string;
  readonly groups: readonly GroupName[];
  readonly forMs: number;
  readonly reason: string;
}

export interface Delegations {
  /** Returns the active delegations, soonest end first. */
  inForce(): Promise<readonly Delegation[]>;
  /**
   * Records the delegation and notifies both people. Refuses with `cannot-lend` for a group that the person is not in,
   * too long a time or themselves; with `not-a-member` for a non-member; and with `already-so` for a duplicate.
   */
  delegate(request: DelegationRequest): Promise<Delegation | Refusal>;
  /**
   * The delegator or the delegate may end it. Refuses with `no-delegation` if it has ended, and with `not-yours` for
   * anybody else.
   */
  revoke(id: DelegationId, by: Person): Promise<Delegation | Refusal>;
  /** The longest duration of a delegation. */
  readonly maxMs: number;
}
