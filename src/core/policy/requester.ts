// Describes the requester to the policy.
import type { GroupName } from "../ids.ts";
import type { Assurance } from "../person.ts";

export interface Asker {
  readonly userId: string;
  readonly groups: readonly GroupName[];
  readonly assurance: Assurance;
  /** `issuer#sub` of the sign-in; absent or null for who is not linked. */
  readonly subject?: string | null;
  /** Names of the schedules they are on shift of; absent where that is not known: what restricts then matches. */
  readonly onCall?: readonly string[];
  /** Schedules of which it is not known whether they are on shift of them, beside those of `onCall`. */
  readonly unknownSchedules?: readonly string[];
  /** Groups of which it is not known whether they are in: what lets does not match, what restricts does. */
  readonly unknownGroups?: readonly GroupName[];
  /** Those of `groups` that are known too weakly for the top tiers. */
  readonly weakGroups?: readonly GroupName[];
  /** The client id of the agent that asks for them; absent where they ask themselves. */
  readonly agent?: string;
}
