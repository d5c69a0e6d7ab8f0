// The port to a configured Git repository on GitHub, GitLab, Gitea or Forgejo. It never forces a push or bypasses a protection.

import type { Delivery } from "../records/git.ts";
import type { Refusal } from "../refusal.ts";

/** The configured location of one value of one workload. */
export interface ConfiguredPlace {
  /** `CLUSTER:NAMESPACE/NAME` */
  readonly workload: string;
  /** `workload` has wildcards, and `file` and `path` may have parts to fill in. */
  readonly isPattern?: true;
  readonly value: "image" | "replicas";
  /** The container's name, or null for any container. */
  readonly container: string | null;
  readonly file: string;
  /** The dotted path of the scalar in the file. null: it is searched in that file. */
  readonly path: string | null;
}

export interface RepositorySettings {
  /** `OWNER/NAME`, as the host names it. */
  readonly name: string;
  readonly delivery: Delivery;
  /** The branches to which the bot may commit. Empty: those that the apps follow. */
  readonly branches: readonly string[];
  /** How long a pull request may wait for checks and reviews. */
  readonly mergeWithinMs: number;
  /** How long the checks of a new head may take to show up. */
  readonly checksStartWithinMs: number;
  /** The bot may use GitHub's merge queue or GitLab's merge train. */
  readonly mergeQueue?: boolean;
  readonly titleTemplate?: string;
  readonly branchTemplate?: string;
  /** URL prefixes from which a render may load Kustomize bases. */
  readonly allowedRemotes: readonly string[];
  readonly places: readonly ConfiguredPlace[];
}

export interface BranchHead {
  readonly branch: string;
  readonly commit: string;
}

export interface CommitInfo {
  readonly id: string;
  readonly parents: readonly string[];
  /** Untrusted text. */
  readonly message: string;
  readonly author: string;
}

export interface NewCommit {
  /** The branch that gets the commit. With `isNewBranch` it is created at `parent`, and must not exist. */
  readonly branch: string;
  readonly isNewBranch: boolean;
  /** The commit on which `before` was read. */
  readonly parent: string;
  readonly message: string;
  /** The host refuses the commit if a file is not `before` any more. */
  readonly files: readonly { readonly path: string; readonly before: string; readonly after: string }[];
}

export type HostAnswer<T> =
  | { readonly kind: "done"; readonly value: T }
  /** Certainly not done, because the branch, a file or the pull request's head is not as expected. */
  | { readonly kind: "moved"; readonly message: string; readonly isBehind?: true }
  /** Certainly not done, for another reason, such as a protected branch. */
  | { readonly kind: "refused"; readonly refusal: Refusal }
  /** It may or may not have happened. */
  | { readonly kind: "unknown"; readonly message: string };

export interface PullRequest {
  readonly number: number;
  readonly url: string;
  readonly state: "open" | "merged" | "closed";
  readonly head: string;
  /** The branch into which it merges. People can change it. */
  readonly base: string;
  /** The commit in `base`, once it is merged. */
  readonly mergedAs: string | null;
  /**
   * Why an open pull request can't be merged. `checks` and `review` may pass with time, and one that is `behind` can be
   * updated. `failed` checks, a `conflict` and a `rule` that the settings don't let the bot meet are final.
   */
  readonly blockedBy: "checks" | "review" | "behind" | "failed" | "conflict" | "rule" | null;
  /** Names the checks or the rule, or says why the host removed it from its queue. */
  readonly statusText: string;
  /** Only if the branch has a merge queue. `removed`: the host shows that it was in there before. */
  readonly queue?: "outside" | "queued" | "removed";
}

/** What stands between a new commit and its branch. */
export interface Obstacle {
  /** `wait` and `queue` pass with time, `person` needs or may need somebody on the host, and `blocked` needs other settings. */
  readonly kind: "wait" | "queue" | "person" | "unknown" | "blocked";
  /** A clause, such as "the branch requires a review". */
  readonly message: string;
  /** A sentence: what follows from it, or the way out. */
  readonly hint: string;
}

/** What a host's rules about names, messages and paths are applied to. */
export interface CommitPreview {
  /** The branch of the pull request. An undo has neither that nor a message yet. */
  readonly ownBranch?: string;
  readonly message?: string;
  readonly paths: readonly string[];
}

export interface ChangedFile {
  readonly path: string;
  /** It is a regular file before and after, with the same mode. */
  readonly isEdited: boolean;
}

export interface BranchUpdate extends Pick<PullRequest, "number" | "head"> {
  readonly branch: string;
  /** The commit of the base branch on which `files` were read. A host may take a newer one. */
  readonly onto: string;
  readonly message: string;
  readonly files: NewCommit["files"];
}

export interface NewPullRequest {
  readonly branch: string;
  readonly base: string;
  readonly title: string;
  readonly body: string;
}

export interface GitRepository {
  /** The key of its server: `gitea`, `gitea/internal`. */
  readonly system: string;
  /** The server's address. An approval holds only for this one. */
  readonly identity: string;
  /** The clusters that deploy from its server. Empty: any may. */
  readonly clusters: readonly string[];
  readonly settings: RepositorySettings;
  /** Whether an app's `repoURL` means this repository, in any spelling: HTTPS, SSH, `.git`, a configured alias. */
  matches(url: string): boolean;
  commitUrl(commit: string): string;

  /** `""` and `HEAD` mean the default branch. null: there is no such branch, as for a tag or a commit. */
  head(branch: string): Promise<BranchHead | null | Refusal>;
  /** Gives `use` a folder with the commit's files, which it must not change. The cache keeps the folder meanwhile. */
  withTree<T>(commit: string, use: (directory: string) => Promise<T>): Promise<T | Refusal>;
  /** Returns null if there is no such file. Refuses one that is not UTF-8. A byte order mark and the line ends are kept. */
  readFile(commit: string, path: string): Promise<string | null | Refusal>;
  /** Lists the commits that are in `to` but not in `from`, newest first. Empty if `from` contains `to`. */
  commitsBetween(from: string, to: string): Promise<CommitList | Refusal>;
  /** Compares by Git ids, so links, modes and submodules count too. A new or removed folder is one entry. */
  changedFiles(from: string, to: string): Promise<readonly ChangedFile[] | Refusal>;

  /** All that can be known beforehand, for the configured delivery. Rules about texts and paths need the `preview`. */
  obstacles(branch: string, preview?: CommitPreview): Promise<readonly Obstacle[] | Refusal>;
  /**
   * Returns why the bot could not merge a pull request into the branch in this time without a person, or why it can't tell.
   * Returns null if only checks could block the merge.
   */
  mergeObstacle(branch: string, withinMs: number, paths?: readonly string[]): Promise<string | null | Refusal>;

  /** If the host can't enforce the parent, a concurrent push shows in the answer's `parents`. */
  commit(commit: NewCommit, deadlineMs: number): Promise<HostAnswer<CommitInfo>>;
  /** Only for branches that the bot has created. A branch that is gone counts as done. */
  deleteBranch(branch: string): Promise<HostAnswer<null>>;
  openPullRequest(pullRequest: NewPullRequest, deadlineMs: number): Promise<HostAnswer<PullRequest>>;
  /** The newest pull request from this branch of this repository, in any state, also after the branch was deleted. */
  findPullRequest(branch: string): Promise<PullRequest | null | Refusal>;
  /** The host is asked each time, also with a `poller`. */
  pullRequest(number: number, poller?: Poller): Promise<PullRequest | Refusal>;
  /** Merges now, and only while the pull request's head is `head`. Gives the commit in the base branch. */
  merge(number: number, head: string, deadlineMs: number): Promise<HostAnswer<string>>;
  /** Adds it to the merge queue, and only while its head is `head`. The host merges it later, without the bot. */
  enqueue(number: number, head: string, deadlineMs: number): Promise<HostAnswer<null>>;
  /** Only a later read shows whether the queue merged it first. */
  dequeue(number: number): Promise<HostAnswer<null>>;
  /** Brings a pull request that is behind up to date. Its new head may show later, and the caller must check it. */
  updateBranch(update: BranchUpdate, deadlineMs: number): Promise<HostAnswer<null>>;
  closePullRequest(number: number): Promise<HostAnswer<null>>;
}

export interface CommitList {
  readonly commits: readonly CommitInfo[];
  /** It is false if there are more commits than the host lists. */
  readonly isComplete: boolean;
}

/** Somebody who repeats a read. With the same object each time, the host may answer that nothing has changed. */
export interface Poller {
  /** Gets what each call has cost of the host's rate limit. An ordinary call costs 1. */
  charge(calls: number): void;
}
