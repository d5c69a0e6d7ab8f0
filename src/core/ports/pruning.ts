// The store's reads for retention: requests old enough to prune, their remains, and unfinished prunings.
import type { RequestId } from "../ids.ts";
import type { RequestState } from "../records/request.ts";

/** What is left of a request whose document was pruned. */
export interface PrunedRequest {
  readonly id: RequestId;
  readonly verb: string;
  readonly state: RequestState;
  readonly createdAt: number;
  readonly endedAt: number | null;
  readonly prunedAt: number;
  /** The sequence number of the audit record of its pruning. */
  readonly record: number;
  /** The file of the archive that holds its document, or null. */
  readonly archive: string | null;
}

/** A request that is over, with its document as it is stored. */
export interface OldRequest {
  readonly id: RequestId;
  readonly createdAt: number;
  readonly body: string;
}

export interface PrunedRequestReads {
  /** null for one that has its document, and for one that never was. */
  pruned(id: RequestId): Promise<PrunedRequest | null>;
  /** Those of them that still have their document. */
  standing(ids: readonly RequestId[]): Promise<ReadonlySet<RequestId>>;
  /** Returns ended requests that nothing active refers to, oldest first. */
  over(filter: {
    readonly createdBefore: number;
    /** Where to go on, or null. */
    readonly after: Pick<OldRequest, "createdAt" | "id"> | null;
    readonly limit: number;
  }): Promise<readonly OldRequest[]>;
}

/** Counts of other ended rows that can be pruned, by kind. */
export interface Leftovers {
  /** Ended account links. They lose the provider's data, but still show that both ids belong to one human. */
  readonly links: number;
  readonly delegations: number;
  /** Digests of people for whom nothing waits. */
  readonly digests: number;
  /** Messages that were given up. */
  readonly unsent: number;
  /** Records of where messages were posted. That of a request's card stays as long as the request. */
  readonly sent: number;
  /** Ended ones without open follow-ups, each with its timeline, reports and alerts. */
  readonly incidents: number;
}

export interface OldIncident {
  readonly id: string;
  /** JSON, with its timeline and every version of its report. */
  readonly body: string;
}

export interface LeftoverReads {
  /** Over, or last touched, before that time. */
  count(before: number): Promise<Leftovers>;
  /** Those that `count` counts, one at a time. */
  incidents(before: number): AsyncIterable<OldIncident>;
}

export interface PruningReads {
  /** Returns the audit sequence numbers of prunings whose content is not fully removed, oldest first. */
  unfinished(): Promise<readonly number[]>;
}
