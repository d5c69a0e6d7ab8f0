// Gives the planner a view of a repository that can't write, and in which each branch stays at one commit.

import type { GitRepository } from "../../../core/ports/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { once } from "./once.ts";
import { rejectWrite } from "./read-only-clusters.ts";

/**
 * Lists every member, so that a new write of the port is not passed on unnoticed.
 * `mayAskForCommit` is called before the host is asked about one commit's paths and texts. If not, only the branch counts.
 */
export function readOnlyRepository(repository: GitRepository, mayAskForCommit: () => boolean): GitRepository {
  const { system, identity, clusters, settings, commitUrl, readFile, findPullRequest, pullRequest } = repository;
  const branchObstacles = once((branch: string) => repository.obstacles(branch));
  return {
    system,
    identity,
    clusters,
    settings,
    commitUrl,
    readFile,
    findPullRequest,
    pullRequest,
    matches: once(repository.matches),
    head: once(repository.head),
    withTree: withoutRetries(repository),
    commitsBetween: once(repository.commitsBetween),
    changedFiles: once(repository.changedFiles),
    mergeObstacle: once(repository.mergeObstacle),
    obstacles: (branch, preview) =>
      preview !== undefined && mayAskForCommit() ? repository.obstacles(branch, preview) : branchObstacles(branch),
    commit: rejectWrite,
    deleteBranch: rejectWrite,
    openPullRequest: rejectWrite,
    merge: rejectWrite,
    enqueue: rejectWrite,
    dequeue: rejectWrite,
    updateBranch: rejectWrite,
    closePullRequest: rejectWrite,
  };
}

/** The cache of trees keeps a commit that was downloaded, but would try a failed download again for each workload. */
function withoutRetries(repository: GitRepository): GitRepository["withTree"] {
  const failedDownloads = new Map<string, Refusal>();
  return async (commit, use) => {
    const failed = failedDownloads.get(commit);
    if (failed !== undefined) return failed;
    let isDownloaded = false;
    const result = await repository.withTree(commit, (directory) => {
      isDownloaded = true;
      return use(directory);
    });
    if (!isDownloaded && isRefusal(result)) failedDownloads.set(commit, result);
    return result;
  };
}
