// Describes the requester to the policy.
import type { GroupName } from "../ids.ts";
import type { Assurance } from "../person.ts";

export interface PolicyRequester {
  readonly userId: string;
  readonly groups: readonly GroupName[];
  readonly assurance: Assurance;
  /** `issuer#sub` of the sign-in. Absent or null if the person is not linked. */
  readonly subject?: string | null;
  /** The schedules for which they are on call. Absent if unknown: restricting rules then match. */
  readonly onCall?: readonly string[];
  /** Schedules, besides those of `onCall`, for which it is unknown whether they are on call. */
  readonly unknownSchedules?: readonly string[];
  /** Groups whose membership is unknown. Allowing rules don't match them, and restricting rules do. */
  readonly unknownGroups?: readonly GroupName[];
  /** The `groups` that don't count for rules that require sign-in. */
  readonly weakGroups?: readonly GroupName[];
  /** While the sign-in is outdated, the `weakGroups` that a new sign-in may confirm. */
  readonly unconfirmedGroups?: readonly GroupName[];
  /** The client id of the agent that acts for the person. Absent if the person acts directly. */
  readonly agent?: string;
}
