// Types for an incident's brief: the parts that a question can pick, and the changes that were tried.

import type { RequestId } from "../ids.ts";

/** In the order in which the whole brief shows them. */
export const briefParts = [
  "state",
  "impact",
  "since",
  "changes",
  "cause",
  "tried",
  "waiting",
  "roles",
  "runbook",
  "update",
] as const;
export type BriefPart = (typeof briefParts)[number];

/**
 * `failed`: the change itself did not go through. `pending`: it runs, or its check has no result yet.
 * `not-measured`: it ran, and nothing shows what came of it. `helped-in-part`: fewer requests fail, but still too many.
 */
export type AttemptOutcome =
  "helped" | "helped-in-part" | "did-not-help" | "made-worse" | "failed" | "pending" | "not-measured";

/** A change that ran during an incident. It is kept with the incident, since requests are pruned earlier. */
export interface Attempt {
  readonly request: RequestId;
  /** The plan's title. */
  readonly title: string;
  readonly verb: string;
  /** The name of its requester. */
  readonly by: string;
  readonly ranAt: number;
  /** It changed the incident's own service. */
  readonly isOfService: boolean;
  readonly outcome: AttemptOutcome;
  /** A recovery after it does not count for it: another write followed, or it is a free command that may only have read. */
  readonly isInconclusive?: true;
}

/** A request of an incident's channel that has not begun to change anything. */
export interface WaitingRequest {
  readonly request: RequestId;
  readonly title: string;
  /** The rest of a sentence that begins with the title: "waits for 1 approval from platform". */
  readonly says: string;
  /** The link to its card. */
  readonly reviewAt: string | null;
  /** The request's version, while it takes votes. */
  readonly version?: number;
}
