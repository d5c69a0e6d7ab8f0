// The port that checks, on the Git host and in the apps, whether the bot can undo a commit without a person.

import type { CommitChange } from "../records/git.ts";
import type { Request } from "../records/request.ts";
import type { Refusal } from "../refusal.ts";
import type { Clusters } from "./clusters.ts";

/** `clusters` use the requester's rights. */
export interface CommitUndos {
  /** Before the commit is made: whether its undo could be merged within the window, and synced alone. */
  checkPossible(clusters: Clusters, change: CommitChange, windowMs: number): Promise<Refusal | null>;
  /** The branch's head if it has moved on from the commit of `change`, else null. Refuses if a sync would deploy another object. */
  readLaterHead(clusters: Clusters, change: Request): Promise<string | Refusal | null>;
  /** Whether Git still has the lines and values of `change`, and the sync of `undo` would deploy nothing else. */
  checkUntouched(clusters: Clusters, change: Request, undo: CommitChange): Promise<Refusal | null>;
}
