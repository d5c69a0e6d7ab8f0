// Lists the API differences between Trino and Presto.
// Source: QueryResource.java, QueryState.java and ClusterStatsResource.java of both projects.

export interface Dialect {
  readonly product: string;
  readonly userHeader: string;
  /** In the order in which a query passes them. The server answers 500 to a state that it does not know. */
  readonly queuedStates: readonly string[];
  /** The path that reports the active workers. Trino has it only behind the login of its web UI. */
  readonly statsPath: string | null;
}

export const runningStates = ["DISPATCHING", "PLANNING", "STARTING", "RUNNING", "FINISHING"] as const;

export const dialects = {
  trino: {
    product: "Trino",
    userHeader: "x-trino-user",
    queuedStates: ["QUEUED", "WAITING_FOR_RESOURCES"],
    statsPath: null,
  },
  presto: {
    product: "Presto",
    userHeader: "x-presto-user",
    queuedStates: ["WAITING_FOR_PREREQUISITES", "QUEUED", "WAITING_FOR_RESOURCES"],
    statsPath: "/v1/cluster",
  },
} as const satisfies Record<string, Dialect>;
