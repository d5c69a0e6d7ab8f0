// Types for maintenance: one statement that runs outside a transaction.

/** As in a plan. */
export type SqlMaintenance = {
  readonly task: "create-index" | "drop-index" | "reindex" | "vacuum" | "analyze";
  readonly risk: "concurrently" | "vacuum" | null;
};
