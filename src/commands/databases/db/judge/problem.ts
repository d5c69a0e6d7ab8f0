// Defines a problem of a database, and the thresholds above which a fact is one.

import type { DatabaseSession, StopEffect } from "../../../../core/sql/database-state.ts";
import { hourMs, minuteMs } from "../../../../core/time/duration.ts";

/** Worst first, among problems of one level. Earlier ones also cause later ones. */
export const problemKinds = [
  "commits-wait",
  "wraparound",
  "read-only",
  "blocked",
  "pile-up",
  "connections",
  "sequence",
  "open-transaction",
  "replication",
  "slot",
  "invalid-index",
] as const;

export interface Problem {
  readonly kind: (typeof problemKinds)[number];
  /** `outage`: applications fail or wait now. */
  readonly level: "outage" | "warning";
  /** A sentence without its full stop, which begins in lower case. It holds no name from the database. */
  readonly title: string;
  readonly details: readonly string[];
  /** What to do. */
  readonly next: string;
  /** How long it has lasted at least, if that is known. */
  readonly forMs?: number;
  /** The sessions that cause it, each with the ways to stop it that help. */
  readonly culprits?: readonly Culprit[];
  /** The sessions that wait, or that take up the connections. */
  readonly clients?: readonly DatabaseSession[];
}

export interface Culprit {
  /** Begins its sentence: “Blocked by”. */
  readonly role: string;
  readonly session: DatabaseSession;
  readonly stops: readonly StopEffect[];
  /** How many sessions run its query, if the buttons should stop them together. */
  readonly count?: number;
}

/** docs/integrations/postgresql.md#look-into-a-database states them. */
export const thresholds = {
  lockWaitMs: 5_000,
  /** Applications with a lock timeout never wait long. So any wait for a transaction of this age counts. */
  oldBlockerMs: minuteMs,
  /** A younger transaction is only the current one of many that take the same lock. */
  passingBlockerMs: 1_000,
  /** So many waits for locks are a problem however short each is, and so many slow queries however they differ. */
  manySessions: 10,
  sameQueries: 5,
  pileUpMs: 5_000,
  sequenceShare: 0.8,
  commitWaitMs: 5_000,
  idleTransactionMs: minuteMs,
  longTransactionMs: hourMs,
  connectionShare: 0.9,
  lagMs: 30_000,
  lagBytes: 2 ** 30,
  unusedSlotBytes: 64 * 2 ** 20,
  usedSlotBytes: 4 * 2 ** 30,
  idAge: 1_000_000_000,
  slowQueryMs: 1_000,
};

export type Thresholds = Readonly<typeof thresholds>;

/** A cancel does nothing to a session that runs no query. Neither helps one that has committed and waits for a standby. */
export function helpfulStops({ state, awaitsStandby }: DatabaseSession): readonly StopEffect[] {
  if (awaitsStandby) return [];
  return state === "active" ? ["cancel-query", "kill-session"] : ["kill-session"];
}
