// Describes the requester to the policy.
import type { GroupName } from "../ids.ts";
import type { Assurance } from "../person.ts";

export interface PolicyRequester {
  readonly userId: string;
  readonly groups: readonly GroupName[];
  readonly assurance: Assurance;
  /** `issuer#sub` of the sign-in; absent or null for who is not linked. */
  readonly subject?: string | null;
  /** The schedules for which they are on call. Absent if unknown: restricting rules then match. */
  readonly onCall?: readonly string[];
  /** Schedules, besides those of `onCall`, for which it is unknown whether they are on call. */
  readonly unknownSchedules?: readonly string[];
  /** Groups whose membership is unknown. Allowing rules don't match them, and restricting rules do. */
  readonly unknownGroups?: readonly GroupName[];
  /** Those of `groups` that are known too weakly for the top tiers. */
  readonly weakGroups?: readonly GroupName[];
  /** Those of `weakGroups` that a new sign-in may confirm, while the last one is outdated. */
  readonly unconfirmedGroups?: readonly GroupName[];
  /** The client id of the agent that asks for them; absent where they ask themselves. */
  readonly agent?: string;
}
