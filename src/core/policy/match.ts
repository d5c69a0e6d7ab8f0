// Defines the conditions by which a rule matches, and the reason that a rule can demand.

import type { GroupName } from "../ids.ts";
import type { Assurance } from "../person.ts";
import type { CiCondition } from "../records/ci.ts";
import type { Severity } from "../records/incident-status.ts";
import type { HealthCondition } from "../records/promotion.ts";
import type { GateCondition } from "../records/quality.ts";
import type { Calendar, WeeklyWindow } from "./policy-times.ts";
import type { Question } from "./question.ts";
import type { RiskKind } from "./risk.ts";

export type ReasonRule =
  | { readonly kind: "optional" }
  | { readonly kind: "required" }
  /** RE2 syntax; the whole reason must contain a match. */
  | {
      readonly kind: "pattern";
      readonly pattern: string;
      readonly example: string;
      /** The patterns of other rules that count as well: the reason must contain a match of each. */
      readonly also?: readonly { readonly pattern: string; readonly example: string }[];
    };

/** Each list: empty or absent matches all. A `*` stands for any text in every list but `groups`, `risks` and those about people. */
export interface Match {
  readonly verbs: readonly string[];
  readonly verbKinds: readonly Question["verbKind"][];
  readonly groups: readonly GroupName[];
  readonly clusters: readonly string[];
  readonly environments: readonly string[];
  /**
   * Outside systems. A rule that names none allows nothing in them except memberships, which predate this key. It still
   * restricts everywhere.
   */
  readonly system?: readonly string[];
  readonly namespaces: readonly string[];
  readonly kinds: readonly string[];
  readonly names: readonly string[];
  /** All of them; a `*` in a value stands for any text, so `*` asks for the label alone. */
  readonly labels: Readonly<Record<string, string>>;
  /** At least one of these risk facts. */
  readonly risks: readonly RiskKind[];
  /** At least one of these, brought by the change itself. */
  readonly newRisks?: readonly RiskKind[];
  /** The change is a commit to one of these. */
  readonly repositories?: readonly string[];
  /** Argument → values, any of which matches. */
  readonly args: Readonly<Record<string, readonly string[]>>;
  /** `issuer#sub` of a sign-in, or a member id of Slack. */
  readonly subjects?: readonly string[];
  /** Whether an agent asks, or the client ids of those that match. */
  readonly agent?: boolean | readonly string[];
  /**
   * The requester's minimum assurance. Only allowing rules check it, so nobody escapes a restriction by not signing in.
   */
  readonly assurance?: Assurance;
  /** The requester must be on call in one of these schedules. */
  readonly onCall?: readonly string[];
  /** Labels that must be absent. */
  readonly withoutLabels?: readonly string[];
  /** Within one of these. */
  readonly hours?: readonly WeeklyWindow[];
  /** Within none of these. */
  readonly outside?: readonly WeeklyWindow[];
  /** On a day of one of these. */
  readonly calendars?: readonly Calendar[];
  /** On no day of any of these. */
  readonly outsideCalendars?: readonly Calendar[];
  readonly if?: Condition;
  /** An ongoing incident of one of these severities. Only rules ask for it. */
  readonly incident?: readonly Severity[];
  readonly ci?: CiCondition;
  readonly quality?: GateCondition;
  readonly healthy?: HealthCondition;
  readonly notHealthy?: HealthCondition;
  /** Conditions on the person who gains access. That is the requester, unless it is requested for somebody else. */
  readonly beneficiary?: PersonMatch;
}

/** What a rule asks of one person. */
export type PersonMatch = Pick<Match, "groups" | "subjects" | "assurance" | "onCall">;

/** A CEL expression (https://github.com/google/cel-spec) over what docs/policy/policy.md lists. */
export interface Condition {
  readonly expression: string;
  /** IANA zone of `now`. */
  readonly zone: string;
}
