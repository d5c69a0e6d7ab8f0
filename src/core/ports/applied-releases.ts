// The ports to applied releases: one for verbs, and the store's.

import type { RequestId } from "../ids.ts";
import type { KubeObject, Locator } from "../kube/kube.ts";
import type { Member, ReleaseId, SavedApply, SavedWrite, UnusedConfig } from "../records/applied-release.ts";
import { type Refusal, refuse } from "../refusal.ts";
import type { CommandContext } from "../verbs/context.ts";

export interface MemberReads {
  /** The members with these keys, of whichever release. */
  find(clusterUid: string, keys: readonly string[]): Promise<readonly Member[]>;
  /** Empty if there is no such release. */
  members(release: ReleaseId): Promise<readonly Member[]>;
}

export interface AppliedReleaseReads extends MemberReads {
  /** null if nothing is kept of that request, or if the key can't decrypt it. */
  saved(request: RequestId): Promise<SavedApply | null>;
  /** Those of which something is kept, oldest first. */
  requests(release: ReleaseId): Promise<readonly RequestId[]>;
}

export interface AppliedReleaseWrites extends Pick<AppliedReleaseReads, "saved"> {
  /** An object has one release, so this may move it. */
  putMembers(clusterUid: string, members: readonly Member[]): Promise<void>;
  removeMembers(clusterUid: string, keys: readonly string[]): Promise<void>;
  /** Makes it the release's newest request, and erases those beyond `keptApplies`. */
  insert(saved: SavedApply): Promise<void>;
  replace(saved: SavedApply): Promise<void>;
}

/** A request of a release that has begun to write. */
export interface PastApply extends Omit<SavedApply, "writes"> {
  readonly cluster: string;
  /** Only those that landed. A created object has its uid here. */
  readonly writes: readonly SavedWrite[];
  /** The release's later requests, oldest first. null stands for a private one. */
  readonly later: readonly (RequestId | null)[];
  /** The request that first sent the same file. */
  readonly first: RequestId;
}

export interface AppliedReleases extends MemberReads {
  /** Refuses while the request still writes. One of a private incident is found only in that incident's channel. */
  past(request: RequestId, context: CommandContext): Promise<PastApply | Refusal>;
  /** Of the requests that have stopped since the last one that was done. */
  unusedConfig(release: ReleaseId, context: CommandContext): Promise<readonly UnusedConfig[]>;
  /** Whether a rule lets the requester apply this object. */
  mayApply(ref: Locator, object: KubeObject): boolean;
}

/** For callers without a store. */
export const noAppliedReleases: AppliedReleases = {
  find: async () => [],
  members: async () => [],
  unusedConfig: async () => [],
  mayApply: () => false,
  past: async (id) =>
    refuse("no-such-request", `Only the running bot knows ${id}.`, "Type it in Slack, with --dry-run."),
};
