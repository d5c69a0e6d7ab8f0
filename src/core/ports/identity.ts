// The port through which verbs start a sign-in, show a person's groups and end a link.

import type { GroupName, RequestId } from "../ids.ts";
import type { Person } from "../person.ts";
import type { EnrolmentPurpose, RecordingPurpose } from "../records/sign-in.ts";
import type { Refusal } from "../refusal.ts";

export interface Identity {
  /** For people: "Example Corp sign-in"; null where no sign-in is configured. */
  readonly provider: string | null;
  /**
   * Creates a sign-in URL for one browser and ten minutes, which only the person may see. It is audited. Two calls give
   * two valid URLs. Refuses with `sign-in-off`.
   */
  begin(person: Person): Promise<SignInOffer | Refusal>;
  /**
   * Like `begin`, for the page that shows a token grant's kubeconfig to its holder once. Refuses with `sign-in-off`,
   * and if the person could not fetch it now.
   */
  handOver(person: Person, grant: RequestId): Promise<SignInOffer | Refusal>;
  /** Like `begin`, for the page that hands over a recording. That page decides whether the person may have it. */
  offerRecording(person: Person, purpose: Omit<RecordingPurpose, "kind">): Promise<SignInOffer | Refusal>;
  /** Like `begin`, for a sign-in that leads to a new passkey. Refuses with `sign-in-off` and `not-linked`. */
  enrol(person: Person, purpose: Omit<EnrolmentPurpose, "kind">): Promise<SignInOffer | Refusal>;
  /** Returns where each of the person's groups comes from and which are weak, without waiting. */
  groupSources(person: Person): IdentityStatus;
  /** Ends the person's own link, and records that. A second call refuses with `not-linked`. */
  logOut(person: Person): Promise<EndedLink | Refusal>;
  /** Ends somebody's link, records that and notifies them. A second call refuses with `not-linked`. */
  unlink(userId: string, by: Person, reason: string | null): Promise<EndedLink | Refusal>;
}

export interface SignInOffer {
  readonly url: string;
  readonly expiresAt: number;
}

export interface EndedLink {
  readonly subject: string;
  readonly issuer: string;
  readonly linkedAt: number;
}

export interface IdentityStatus {
  readonly groups: readonly GroupMembershipStatus[];
  /** A sentence with the command to type if the sign-in is outdated. Otherwise null. */
  readonly tooOld: string | null;
  /** Until when the groups are renewed without a sign-in. Absent if they are not. */
  readonly renewedUntil?: number;
}

export interface GroupMembershipStatus {
  readonly group: GroupName;
  /** "by the configuration", "by Slack's user group @platform", "by “sre” of Example Corp sign-in", "through platform" */
  readonly from: readonly string[];
  /** `weak` does not count for rules that require sign-in. `lapsed` is too old to give any right. */
  readonly is: "sure" | "weak" | "lapsed";
}
