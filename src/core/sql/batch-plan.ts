// The type for what the plan of a write in batches fixes.

export type BatchPlan = {
  /** With its schema, and quoted where SQL needs that. */
  readonly table: string;
  /** The columns of a unique key. */
  readonly key: readonly string[];
  /** The time limit of one batch. */
  readonly timeoutMs: number;
  /** Sentences on how the result may differ from that of one statement. */
  readonly differences: readonly string[];
};
