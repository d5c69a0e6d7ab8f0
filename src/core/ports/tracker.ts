// The port to an issue tracker, in which follow-ups become tickets.

import type { FollowUp } from "../records/follow-up.ts";
import type { Refusal } from "../refusal.ts";

export type Ticket = NonNullable<FollowUp["ticket"]>;

/** Plain text. Each tracker keeps it from being read as markup, a mention or a command. */
export interface TicketDraft {
  readonly title: string;
  readonly lines: readonly string[];
  /** One word of letters and digits, by which `find` recognises the ticket. */
  readonly marker: string;
}

export interface Tracker {
  /** `find` may miss a new ticket for an unknown time. */
  readonly searchLags: boolean;
  examine(): Promise<Refusal | null>;
  /** Two calls make two tickets. After a refusal there is none. */
  create(draft: TicketDraft): Promise<Ticket | Refusal | "unknown">;
  /** Finds an open or closed ticket that was created after `since`. */
  find(marker: string, since: number): Promise<Ticket | Refusal | null>;
  isClosed(ticket: Ticket): Promise<boolean | Refusal>;
}
