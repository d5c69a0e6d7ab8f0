// Jobs as the store keeps them: what is to be done when, and in whose hands it is.
import type { RequestId } from "../ids.ts";

export const allJobKinds = [
  "execute",
  "expire",
  "remind",
  "recover",
  "follow-up",
  "duplicates",
  "look-over",
  "digest",
  "grant-warn",
  "grant-end",
  "timed",
  "stop-sync",
  "freeze-over",
  "window",
  "campaign",
  "review",
  "tell",
  "mark",
  "deployments",
  "callback",
  "report",
  "run",
  "schedule",
  "incident",
  "check-alerts",
  "prune",
] as const;

export type JobKind = (typeof allJobKinds)[number];

export interface Job {
  /** e.g. `remind:r-4k7m2qx:1` */
  readonly id: string;
  readonly kind: JobKind;
  readonly request: RequestId;
  readonly dueAt: number;
  /** Lock keys of what it works on: of jobs whose keys conflict one is under way, and they go in the order of their places. */
  readonly targets?: readonly string[];
}

/** A job as it stands in line. */
export interface StandingJob extends Job {
  /** Its place: when it was first to be done. */
  readonly since: number;
  /** How often in a row it failed. */
  readonly failures: number;
  /** In whose hands it is; over when the time is past. */
  readonly claim: Claim | null;
}

export interface Claim {
  readonly by: string;
  readonly until: number;
}

export interface Again {
  readonly at: number;
  readonly failures: number;
}

export interface JobFilter {
  readonly kinds: readonly JobKind[];
  /** Due by then; jobs in somebody's hands are among them. */
  readonly by: number;
  readonly limit: number;
}

export interface JobReads {
  due(now: number, limit: number): Promise<readonly Job[]>;
  /** Soonest due first. */
  standing(filter: JobFilter): Promise<readonly StandingJob[]>;
  /** Of these the ones that are in hand by exactly this claim. */
  claimed(ids: readonly string[], claim: Claim): Promise<readonly StandingJob[]>;
  /** When the next one is due, or null. */
  next(): Promise<number | null>;
  /** How many there are, and how many of them are due. */
  counts(now: number): Promise<{ readonly all: number; readonly due: number }>;
}
