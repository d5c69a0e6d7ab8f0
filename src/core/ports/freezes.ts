// The port through which verbs list freezes, from the configuration and from chat, with their times.

import type { Person } from "../person.ts";
import type { FreezesSnapshot, StoredFreeze, WindowScope } from "../records/freezes.ts";
import type { Refusal } from "../refusal.ts";
import type { Target } from "../verbs/params.ts";

/** The freezes that people set, read from the store when asked. Throws when the store does not answer. */
export type ReadFreezes = () => Promise<FreezesSnapshot>;

export interface Freezes {
  /** Refuses with `freezes-unknown` when the list cannot be read or is too old. */
  set(): Promise<readonly StoredFreeze[] | Refusal>;
  /** Whether the person may learn of the freeze's workload. True for any other freeze. */
  maySee(person: Person, freeze: FreezeSubject): Promise<boolean>;
  /** The environments of the configured databases, which may have no cluster. */
  databaseEnvironments(): readonly string[];
  /** Returns the current or next window of one of the policy's calendars. Refuses an unknown name. */
  calendar(name: string, now: number): CalendarWindow | Refusal;
  /**
   * Lists the freezes from the configuration and from chat: those in force first, then by their next start. Ended ones
   * are left out. A frozen workload is named only to a reader who may read it.
   */
  overview(now: number, reader?: Person): Promise<readonly FreezeTimes[] | Refusal>;
  /** Lists only the freezes that, while in force, block something for this person at this target. */
  overviewFor(now: number, query: FreezeQuery): Promise<readonly FreezeTimes[] | Refusal>;
}

/** `by` is absent for a freeze that is yet to be set. */
export type FreezeSubject = Pick<StoredFreeze, "workload"> &
  Partial<Pick<StoredFreeze, "by">> & { readonly scope: WindowScope };

export interface FreezeQuery {
  readonly target: Target;
  readonly person: Person;
}

export interface FreezeTimes {
  readonly name: string;
  /** A description of what is frozen. */
  readonly scope: string;
  readonly reason: string;
  /** Who set it. It is null for a freeze from the configuration. */
  readonly by: { readonly userId: string; readonly name: string } | null;
  readonly inForce: boolean;
  /** No configured cluster has its name or environment any more, so it stops nothing. */
  readonly hasNoCluster?: true;
  /** When it begins next; null while it is in force. */
  readonly begins: number | null;
  /** The end of the current window, or else of the next one. */
  readonly ends: number | null;
  /** IANA zone that its times are written in; UTC where it has none of its own. */
  readonly zone: string;
  /** The individual windows of a calendar freeze. Empty for other freezes. */
  readonly windows: readonly { readonly from: number; readonly until: number }[];
  /** The verbs that it blocks at the target. Absent if no target was given. */
  readonly stops?: readonly string[];
}

export interface CalendarWindow {
  readonly from: number;
  readonly until: number;
  readonly zone: string;
}
