// Remembers which findings a digest of routine checks has reported. It holds only hashes and times.
import { dayMs } from "../time/duration.ts";

/** After this long, a digest that did not run is forgotten, and so is a finding that nobody could check. */
export const checkMemoryTtlMs = 100 * dayMs;

export type RememberedFinding = readonly [key: string, how: string, since: number, seenAt: number];

export interface CheckMemory {
  /** Identifies the reader, the set and the target. */
  readonly id: string;
  readonly reader: "person" | "account";
  /** When it last ran, in ms. */
  readonly at: number;
  /** By the name of the check. */
  readonly findings: Readonly<Record<string, readonly RememberedFinding[]>>;
}
