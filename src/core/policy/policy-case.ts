// Types for a policy test case: a simulated request and the expected decision.

import type { Assurance } from "../person.ts";
import type { Severity } from "../records/incident-status.ts";
import type { SqlKind } from "../sql/input.ts";
import type { Place, Question } from "./policy.ts";
import type { LongSqlRisk } from "./risk.ts";

export interface PolicyCase {
  readonly name: string;
  readonly given: SimulatedRequest;
  readonly expect: Expectation;
}

/**
 * A simulated request, as people describe it. Dispatch turns it into the question that the bot would ask the policy.
 */
export interface SimulatedRequest extends Omit<Question, "verbKind" | "who" | "beneficiary" | "incidents"> {
  /** The verb that the command begins with, if it is read as another one. */
  readonly typedWord?: string;
  /** Absent: none is open. */
  readonly incident?: SimulatedIncident;
  readonly who: SimulatedPerson;
  /** The client id of the agent that makes the request for the person. */
  readonly agent?: string;
  /** Absent: the person whom the arguments name, as in a grant, or else the requester. */
  readonly beneficiary?: SimulatedPerson;
  readonly sql?: SimulatedSql;
}

/** What the plan of `sql` would say. */
export interface SimulatedSql {
  readonly kind: SqlKind;
  readonly rows?: number;
  readonly risk?: LongSqlRisk;
}

export interface SimulatedIncident {
  readonly severity: Severity;
  /** Absent: the first place of the question. */
  readonly on?: Place;
  readonly setBy?: SimulatedPerson;
  readonly alert?: string;
  readonly drill?: boolean;
  /** The command is typed outside its channel. */
  readonly elsewhere?: boolean;
}

export interface SimulatedPerson {
  readonly userId?: string;
  readonly subject?: string;
  /** Absent: the policy's groups that list the member id. */
  readonly groups?: readonly string[];
  /** Absent: that of a signed-in person, if sign-in is configured. */
  readonly assurance?: Assurance;
  readonly onCall?: readonly string[];
}

/** A field that is left out matches anything. */
export type Expectation =
  | { readonly kind: "allow" }
  /** The rule or freeze that denies, or the code of the refusal where no rule does; null: whatever denies. */
  | { readonly kind: "deny"; readonly by: string | null }
  | {
      readonly kind: "approvals";
      /** As `why` prints it: "1 of platform and 1 of payments-leads". */
      readonly need?: string;
      /** All rules that require approvals, in any order. */
      readonly rules?: readonly string[];
      readonly stepUp?: boolean;
      readonly passkey?: boolean;
      readonly passkeyMeetsStepUp?: boolean;
      readonly assurance?: Assurance;
      readonly ticket?: boolean;
      readonly veto?: readonly string[];
    };
