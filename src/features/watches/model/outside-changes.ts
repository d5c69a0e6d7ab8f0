// The port through which a check asks what the topic `outside-changes` would report, with the reader's rights.

import type { RecentChange, SeenChanges } from "../../../core/ports/recent-changes.ts";
import type { Refusal } from "../../../core/refusal.ts";

export interface OutsideQuery {
  readonly cluster: string;
  /** null: the whole cluster. */
  readonly namespace: string | null;
}

export interface OutsideChanges extends SeenChanges {
  /** The last outside write of each object in the last day, the newest first. */
  readonly changes: readonly RecentChange[];
  /** How many objects were written, and not judged. */
  readonly unjudged: number;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly outsideChanges: (query: OutsideQuery) => Promise<OutsideChanges | Refusal>;
  }
}
