// The port that marks executed changes in an outside system's time-series graphs.
import type { RequestId } from "../ids.ts";
import type { Refusal } from "../refusal.ts";

export interface ExecutedChange {
  readonly request: RequestId;
  readonly verb: string;
  readonly title: string;
  readonly startedAt: number;
  readonly endedAt: number;
  /** The requester and the approvers. */
  readonly by: string;
  /** Clusters, namespaces and names of what was changed. */
  readonly places: readonly string[];
}

export interface ChangeMarks {
  /** Idempotent. Returns null once the mark exists. After a refusal it may exist too; calling again finds out. */
  mark(change: ExecutedChange, signal: AbortSignal): Promise<Refusal | null>;
}
