// The port to systems that grant temporary memberships: IdP groups, GitHub teams and DataOS use cases.
import type { Person } from "../person.ts";
import type { Refusal } from "../refusal.ts";

/** A person's identity in such a system. */
export interface Member {
  /** The id that the system's API takes, never a display name or an address. */
  readonly id: string;
  /** For display only. */
  readonly name: string;
}

export interface AccessTargets {
  /** Returns null if no such system is configured. */
  get(name: string): AccessTarget | null;
}

/**
 * One system. `role` is the system's own name: a group's id, a team's slug or a use case.
 * Every method refuses with `target-unreachable` while the system does not answer, `target-refuses` if it says no, and
 * `no-such-role` for an unknown name.
 * A role that has left the configuration can still be observed and removed, so that its grants can end. It can never be
 * added.
 */
export interface AccessTarget {
  /** The name that catalogue roles use in `on`. */
  readonly name: string;
  /** The display name, such as "the IdP's groups". */
  readonly title: string;
  /**
   * Finds the person in the system by their sign-in. Refuses with `not-linked` while that is unknown. Never guesses.
   */
  memberOf(person: Person): Promise<Member | Refusal>;
  /** Reads the membership from the system itself, never from a cache. Used to plan and to read back. */
  observe(member: Member, role: string): Promise<Membership | Refusal>;
  /** Adds the member, unless they are one already. Sent once: `observe` resolves an `unknown` outcome. */
  add(member: Member, role: string, deadlineMs: number): Promise<MembershipOutcome>;
  /** Removes the member. Does nothing if they are not one. */
  remove(member: Member, role: string, deadlineMs: number): Promise<MembershipOutcome>;
}

/** A target as production opens it, with a health check. */
export interface OpenedTarget extends AccessTarget {
  /**
   * Returns null if the system answers, accepts the credential and has everything that the configuration names. Changes
   * nothing.
   */
  examine(): Promise<Refusal | null>;
}

export interface Membership {
  readonly isMember: boolean;
  /** Describes any other way in which the person is a member (a parent team, a rule), which can't be ended here, or "". */
  readonly otherwise: string;
}

export type MembershipOutcome =
  | { readonly kind: "done" }
  /** The change was certainly not made. */
  | { readonly kind: "refused"; readonly refusal: Refusal }
  /** The change may or may not have been made. */
  | { readonly kind: "unknown"; readonly says: string };
