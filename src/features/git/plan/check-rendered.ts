// Checks that the apps render at a commit what was approved, before the bot syncs it or says "done".

import type { KubeObject } from "../../../core/kube/kube.ts";
import type { RenderJob } from "../../../core/ports/rendering.ts";
import { findCommit } from "../../../core/records/git.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { compare } from "../../../kubernetes/locate/compare.ts";
import { findAppDefinition } from "../locate/definitions.ts";
import { readApp } from "./apps.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { withTrees } from "./trees.ts";

/** `edited` replaces files of the commit. Refuses with `plan-drifted` if a render differs, or with another code if it fails. */
export async function checkRendered(
  { deps, clusters }: ExecutionContext,
  { id, plan, digestKey }: Request,
  commit: string,
  edited: ReadonlyMap<string, string> = new Map(),
): Promise<Refusal | null> {
  const change = findCommit(plan.changes);
  const repositories = deps.systems.repositories();
  const repository = repositories.find(
    ({ identity, settings }) => identity === change?.identity && settings.name === change.repository,
  );
  const hint = `See what was approved: \`/ops request ${id}\``;
  if (change === undefined || repository === undefined)
    return refuse("target-unreachable", "The repository is no longer configured.", hint);
  const defaultHead = await repository.head("");
  if (isRefusal(defaultHead)) return defaultHead;
  const branch = { repository, branch: change.branch, commit, isDefault: defaultHead?.branch === change.branch };
  let parentObjects: readonly KubeObject[] = [];
  for (const { app: ref, fingerprint } of change.apps) {
    const [cluster, live] = [requireCluster(clusters, ref.cluster), await readLive(clusters, ref)];
    const read = isRefusal(cluster) ? cluster : isRefusal(live) ? live : await readApp(cluster, live);
    if (isRefusal(read)) return read;
    // A parent comes first, and its commit may not have reached the child's object yet.
    const app = findAppDefinition(parentObjects, read) ?? read;
    const isApproved = (objects: readonly KubeObject[]) => fingerprintOf(objects, digestKey) === fingerprint;
    const objects = await withTrees({ branch, app, repositories }, (trees) =>
      stableRender(deps, { app, trees, edited, cluster: app.cluster }, isApproved),
    );
    if (isRefusal(objects)) return objects;
    if (!isApproved(objects))
      return refuse("plan-drifted", `At ${commit.slice(0, 7)}, ${ref.name} renders more than was approved.`, hint);
    parentObjects = objects;
  }
  return null;
}

/** Renders a second time, to leave out the random fields, only if the first render fails `isEnough`. */
async function stableRender(
  { renderer }: Deps,
  job: RenderJob,
  isEnough: (objects: readonly KubeObject[]) => boolean,
): Promise<readonly KubeObject[] | Refusal> {
  const first = await renderer.render(job);
  if (isRefusal(first) || isEnough(first)) return first;
  const again = await renderer.render(job);
  return isRefusal(again) ? again : (compare(first, again, first)?.all ?? first);
}
