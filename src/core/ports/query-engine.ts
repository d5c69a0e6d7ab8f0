// The port that reads the load of a query engine such as Trino, for the verbs that resize it.
// No query text passes through it.
import type { Refusal } from "../refusal.ts";

export const queryEngineSystem = "query-engine";

export interface Workers {
  readonly namespace: string;
  readonly resource: "statefulsets.apps" | "deployments.apps";
  readonly name: string;
}

export interface Load {
  readonly running: number;
  readonly queued: number;
  /** The longest wait among the queued queries. */
  readonly longestWaitMs: number;
  /** The memory that all queries have reserved. */
  readonly memoryBytes: number;
  /** The workers to which the coordinator can give work. null if the engine does not report them. */
  readonly activeWorkers: number | null;
}

export interface QueryEngine {
  /** For people: "Trino". */
  readonly product: string;
  readonly workers: Workers;
  /** A longer wait in the queue means that the engine is too small. */
  readonly acceptableWaitMs: number;
  /** Answers or refuses within seconds. */
  load(): Promise<Load | Refusal>;
}
