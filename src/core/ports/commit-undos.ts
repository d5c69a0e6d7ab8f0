// The port that checks, on the Git host and in the apps, whether the bot can undo a commit without a person.

import type { CommitChange } from "../records/git.ts";
import type { Refusal } from "../refusal.ts";
import type { Clusters } from "./clusters.ts";

/** `clusters` use the requester's rights. */
export interface CommitUndos {
  /** Before the commit is made: whether its undo could be merged within the window, and synced alone. */
  checkPossible(clusters: Clusters, change: CommitChange, windowMs: number): Promise<Refusal | null>;
  /** After it has landed as the commit `landed`: whether its lines are untouched, and a sync would deploy nothing else. */
  checkUntouched(clusters: Clusters, change: CommitChange, landed: string): Promise<Refusal | null>;
}
