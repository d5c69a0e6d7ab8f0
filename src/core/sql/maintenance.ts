// Types for maintenance: one statement that runs outside a transaction.

/** As in a plan. */
export type SqlMaintenance = {
  readonly task: "create-index" | "drop-index" | "reindex" | "vacuum" | "analyze";
  readonly risk: "concurrently" | "vacuum" | "vacuum-full" | null;
};

/** The catalog right before the statement is sent. It is stored, so that any replica can tell what the statement did. */
export interface MaintenanceStart {
  /** By the server's clock, in seconds. */
  readonly at: string;
  /** What the statement's names stood for. These and all other names are quoted, and have their schema. */
  readonly relations: readonly string[];
  /** The files that it replaces, or those of the indexes beside a new one. */
  readonly files: readonly string[];
  readonly invalid: readonly string[];
}
