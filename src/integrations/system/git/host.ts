// The interface that each Git host implements for one repository. `repository.ts` builds the port from it.

import type {
  BranchUpdate,
  CommitInfo,
  CommitList,
  CommitPreview,
  HostAnswer,
  NewCommit,
  NewPullRequest,
  Obstacle,
  PullRequest,
} from "../../../core/ports/git.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { Calls } from "./calls.ts";
import { objectIdPattern } from "./schemas.ts";

export interface TreeEntry {
  /** From the repository's root, whose own path is "". */
  readonly path: string;
  /** As in `modes`. */
  readonly mode: string;
  readonly id: string;
}

export const modes = { file: "100644", program: "100755", link: "120000", folder: "040000", submodule: "160000" };

export const isObjectId = (text: string): boolean => objectIdPattern.test(text);

/** The part of git-check-ref-format that keeps a name from meaning another path of the API, or another revision. */
export const isBranchName = (name: string): boolean => !/(^|\/)(\.|\/|$)|\.\.|@\{|[\s~^:?*[\\]/.test(name);

/** A commit whose files were checked to match `before` in `parent`. */
export interface CheckedCommit extends Omit<NewCommit, "files"> {
  readonly files: readonly (TreeEntry & { readonly base64: string })[];
}

export type Block = Pick<PullRequest, "blockedBy" | "statusText" | "queue">;

interface CheckedUpdate extends Omit<BranchUpdate, "files">, Pick<CheckedCommit, "files"> {}

export interface PullRequestFields extends Omit<PullRequest, keyof Block> {
  readonly createdAtMs: number;
}

export interface HostedPullRequest extends PullRequestFields {
  /** Asks the host what blocks the merge. */
  block(): Promise<Block>;
}

/** A read that fails throws `Refused`. A write throws it only before it has changed anything. */
export interface Host {
  readonly calls: Calls;
  /** The address of the host's pages. */
  readonly web: string;
  /** The URL part between the repository's page and a commit's id. */
  readonly commitPath: string;
  /** Whether the credential may write there. */
  checkWritable(): Promise<Refusal | null>;
  branchHead(branch: string): Promise<string | null>;
  /** The root's `id` is the commit's. */
  list(commit: string, folder: TreeEntry): Promise<readonly TreeEntry[]>;
  blob(id: string): Promise<Buffer>;
  /** A ZIP file with everything in one folder. */
  archive(commit: string): Promise<Buffer>;
  commitsBetween(from: string, to: string): Promise<CommitList>;
  /** Whether changes to the branch must go through pull requests, whatever the credential could bypass. */
  needsPullRequest(branch: string): Promise<boolean>;
  /** For the configured delivery. A rule that the bot can't read counts too. */
  obstacles(branch: string, preview: CommitPreview | undefined): Promise<readonly Obstacle[]>;
  commit(commit: CheckedCommit): Promise<HostAnswer<CommitInfo>>;
  deleteBranch(branch: string): Promise<HostAnswer<unknown>>;
  openPullRequest(pullRequest: NewPullRequest): Promise<HostAnswer<PullRequestFields>>;
  /** Returns the pull request's number. */
  findPullRequest(branch: string): Promise<number | null>;
  pullRequest(number: number): Promise<HostedPullRequest>;
  /** `ownMessage` reads the message of the bot's commit, for a merge that would otherwise lose it. */
  merge(pullRequest: HostedPullRequest, ownMessage: () => Promise<string>): Promise<HostAnswer<string>>;
  updateBranch(update: CheckedUpdate): Promise<HostAnswer<unknown>>;
  /** Gitea has none. */
  readonly queue?: {
    add(pullRequest: HostedPullRequest): Promise<HostAnswer<unknown>>;
    remove(number: number): Promise<HostAnswer<unknown>>;
  };
  closePullRequest(number: number): Promise<HostAnswer<unknown>>;
}

export type PullRequests = Pick<
  Host,
  "openPullRequest" | "findPullRequest" | "pullRequest" | "merge" | "closePullRequest"
>;
