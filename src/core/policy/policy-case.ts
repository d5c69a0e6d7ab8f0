// A test of a policy: what is asked, and what it must say.

import type { Assurance } from "../person.ts";
import type { Severity } from "../records/incident.ts";
import type { Place, Question } from "./policy.ts";

export interface PolicyCase {
  readonly name: string;
  readonly given: Supposition;
  readonly expect: Expectation;
}

/** What somebody might ask for, in people's words; dispatch makes of it what the bot itself would ask. */
export interface Supposition extends Omit<Question, "verbKind" | "who" | "beneficiary" | "incidents"> {
  /** Absent: none is open. */
  readonly incident?: SupposedIncident;
  readonly who: SupposedPerson;
  /** The client id of the agent that asks for them. */
  readonly agent?: string;
  /** Absent: whom the arguments name, such as those of a grant, or nobody else than who asks. */
  readonly beneficiary?: SupposedPerson;
}

export interface SupposedIncident {
  readonly severity: Severity;
  /** Absent: the first place of the question. */
  readonly on?: Place;
  readonly setBy?: SupposedPerson;
  readonly alert?: string;
  readonly drill?: boolean;
  /** The command is typed outside its channel. */
  readonly elsewhere?: boolean;
}

export interface SupposedPerson {
  readonly userId?: string;
  readonly subject?: string;
  /** Absent: those of the policy that list the member id. */
  readonly groups?: readonly string[];
  /** Absent: as those who have signed in are known, where people do. */
  readonly assurance?: Assurance;
  readonly onCall?: readonly string[];
}

/** What is left out of an expectation may be anything. */
export type Expectation =
  | { readonly kind: "allow" }
  /** The rule or freeze that denies, or the code of the refusal where no rule does; null: whatever denies. */
  | { readonly kind: "deny"; readonly by: string | null }
  | {
      readonly kind: "approvals";
      /** In words, as `why` says them: "1 of platform and 1 of payments-leads". */
      readonly need?: string;
      /** All of the rules that ask, in any order. */
      readonly rules?: readonly string[];
      readonly stepUp?: boolean;
      readonly assurance?: Assurance;
      readonly ticket?: boolean;
      readonly veto?: readonly string[];
    };
