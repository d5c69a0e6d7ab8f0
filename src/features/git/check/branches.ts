// Asks the Git hosts what stands between a commit and each branch that the apps follow.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import type { Obstacle } from "../../../core/ports/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { type FollowedSource, resolveBranch } from "../plan/follows.ts";

export interface BranchRules {
  readonly repository: string;
  readonly branch: string;
  readonly obstacles: readonly Obstacle[] | Refusal;
}

const concurrency = 4;

/** Leaves out a revision that gets no commit. The plans of its workloads say why. */
export async function readBranchRules(sources: readonly FollowedSource[]): Promise<readonly BranchRules[]> {
  const resolved = await mapConcurrently(sources, concurrency, (source) => resolveBranch(source, {}));
  const branches = new Map(
    resolved.flatMap((one) =>
      isRefusal(one) ? [] : [[`${one.repository.system} ${one.repository.settings.name} ${one.branch}`, one] as const],
    ),
  );
  return mapConcurrently([...branches.values()], concurrency, async ({ repository, branch }) => ({
    repository: repository.settings.name,
    branch,
    obstacles: await repository.obstacles(branch),
  }));
}
