// Checks out the commits that an app's sources name, for as long as its renders take.

import type { GitRepository } from "../../../core/ports/git.ts";
import type { RenderedApp, RenderJob, Tree } from "../../../core/ports/rendering.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { type Branch, type FollowedSource, followedSources, isOnBranch, revisionToBranch } from "./follows.ts";

interface Sources {
  readonly branch: Branch;
  readonly app: RenderedApp;
  readonly repositories: readonly GitRepository[];
}

/** The first tree is the branch at `branch.commit`. A source at a tag gets none, so the renderer refuses its app. */
export async function withTrees<T>(
  { branch, app, repositories }: Sources,
  use: (trees: RenderJob["trees"]) => Promise<T | Refusal>,
): Promise<T | Refusal> {
  const { repository } = branch;
  const otherSources = followedSources(app, repositories).filter(
    (source) =>
      source.repository.settings.name !== repository.settings.name ||
      source.repository.system !== repository.system ||
      !isOnBranch(branch, source.revision),
  );
  return repository.withTree(branch.commit, (directory) => {
    const first = openTree(repository, directory, (revision) => isOnBranch(branch, revision));
    return withOtherTrees(otherSources, (trees) => use([first, ...trees]));
  });
}

async function withOtherTrees<T>(
  [next, ...rest]: readonly FollowedSource[],
  use: (trees: readonly Tree[]) => Promise<T | Refusal>,
): Promise<T | Refusal> {
  if (next === undefined) return use([]);
  const { repository, revision } = next;
  const head = /^[0-9a-f]{40}$/.test(revision)
    ? { commit: revision }
    : await repository.head(revisionToBranch(revision));
  if (isRefusal(head)) return head;
  if (head === null) return withOtherTrees(rest, use);
  return repository.withTree(head.commit, (directory) =>
    withOtherTrees(rest, (trees) => use([openTree(repository, directory, (other) => other === revision), ...trees])),
  );
}

const openTree = (
  repository: GitRepository,
  directory: string,
  matchesRevision: (revision: string) => boolean,
): Tree => ({
  directory,
  matches: (url, revision) => repository.matches(url) && matchesRevision(revision),
  allowedRemotes: repository.settings.allowedRemotes,
});
