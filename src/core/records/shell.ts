// The stored shape of a recorded shell.

import type { RequestId } from "../ids.ts";
import type { PersonRef } from "../person.ts";

/** What a shell runs, and where. */
export interface ShellTarget {
  readonly cluster: string;
  readonly namespace: string;
  readonly pod: string;
  readonly podUid: string;
  readonly container: string;
  readonly command: readonly string[];
}

/**
 * `waiting`: a terminal shows its code. `confirmed`: the holder has typed that code.
 * `open`: the audit log has `shell.opened`, and the stream is being opened or is open. `ended`: it is over.
 */
export type ShellState = "waiting" | "confirmed" | "open" | "ended";

export type ShellEndCause =
  | "exited"
  | "disconnected"
  | "not-started"
  | "grant-ended"
  | "halted"
  | "not-allowed"
  | "size-limit"
  | "not-recorded"
  | "stream-lost"
  | "bot-stopped"
  | "bot-died";

export interface Shell {
  /** `sh-` and seven letters or digits. */
  readonly id: string;
  readonly state: ShellState;
  readonly grant: RequestId;
  readonly holder: PersonRef;
  /** The holder's user name in the cluster, as which the bot opens the stream. */
  readonly clusterUser: string;
  readonly target: ShellTarget;
  readonly createdAt: number;
  /** Only while it is `waiting`. The code itself is stored nowhere. */
  readonly code?: { readonly sha256: string; readonly until: number; readonly wrongTries: number };
  /** The replica with the terminal's connection renews this. Once it has passed, that replica counts as dead. */
  readonly leaseUntil: number;
  readonly openedAt: number | null;
  readonly end: { readonly at: number; readonly cause: ShellEndCause; readonly exitCode: number | null } | null;
}
