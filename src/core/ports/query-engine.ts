// A query engine whose workers run in a cluster, as the verbs on its size ask it. No query's text passes here.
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
  /** Of those that are queued now. */
  readonly longestWaitMs: number;
  /** What all queries have reserved. */
  readonly memoryBytes: number;
  /** Those that the coordinator can give work to. null: the engine does not tell. */
  readonly activeWorkers: number | null;
}

export interface QueryEngine {
  /** For people: "Trino". */
  readonly product: string;
  readonly workers: Workers;
  /** A query that is queued for longer says that the cluster is too small. */
  readonly acceptableWaitMs: number;
  /** Answers or refuses within seconds. */
  load(): Promise<Load | Refusal>;
}
