// Says why an app that is suspended after a rollback may not sync again. What can't be proven counts against it.

import type { JsonObject } from "../../core/json/json.ts";
import { exactName, fullName, type ObjectRef } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { allObjectChanges, objectChanges, type Plan } from "../../core/records/plan.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import type { TemporaryChange } from "../../core/records/temporary-change.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { isSuspendable } from "../../kubernetes/gitops/app.ts";
import { mayHaveRelease } from "../../kubernetes/gitops/bad-release.ts";
import type { Revision } from "../../kubernetes/history.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { listRevisions } from "../../kubernetes/live/revisions.ts";
import { withZeros } from "../../kubernetes/omitted-zeros.ts";
import type { Deps } from "../deps.ts";
import { checkNotHalted, currentFreeze } from "../execute/may-write.ts";
import { firstResult } from "../hooks.ts";

type Obstacle = Pick<Refusal, "message" | "isRetryable">;

const unknownRelease: Obstacle = { message: "The bot can't tell whether its source still has the bad release." };

export const isUnderWay = (rollback: Request): boolean =>
  !isOver(rollback) && rollback.execution?.commit?.landed === undefined;

/** Freezes are asked about `unsuspend`, since one that lets rollbacks through does not let a deployment through. */
export async function findStop(deps: Deps, { id, object }: TemporaryChange): Promise<string | null> {
  const request = await deps.store.requests.get(id);
  if (request === null) return unknownRelease.message;
  if (deps.checkChangesAllowed() !== null) return "Changes are locked.";
  if ((await checkNotHalted(deps.store, request.requester)) !== null) return "Changes are halted.";

  const { typedAs: _typedAs, typedWord: _typedWord, ...planned } = request.plan;
  const changes = objectChanges(planned.changes)
    .slice(0, 1)
    .map((change) => ({ ...change, before: change.after, after: change.before }));
  const invocation = { verb: "unsuspend", args: { target: exactName(object) } };
  const plan = { ...planned, verb: invocation.verb, changes, alsoDecidedAs: [] };
  const freeze = await currentFreeze(deps, { ...request, invocation, plan });
  if (freeze === null) return null;
  return isRefusal(freeze) ? "The bot can't tell whether a freeze applies." : "Changes there are frozen.";
}

/** Returns null only if renders prove it for each rollback. `count` is how many there were: old requests are pruned. */
export async function findUnfixed(
  deps: Deps,
  clusters: Clusters,
  { rollbacks, count }: { readonly rollbacks: readonly Request[]; readonly count: number },
): Promise<Obstacle | null> {
  if (rollbacks.length < count) return unknownRelease;

  for (const { plan } of rollbacks) {
    const release = await readRelease(clusters, plan);
    const obstacle = release === null ? unknownRelease : await findInSource(deps, clusters, release);
    if (obstacle !== null) return obstacle;
  }
  return null;
}

interface RolledBack {
  readonly object: ObjectRef;
  readonly bad: JsonObject;
  readonly good: JsonObject;
}

async function findInSource(deps: Deps, clusters: Clusters, release: RolledBack): Promise<Obstacle | null> {
  const renders = await firstResult(deps, ({ renderSource }) => renderSource?.(deps, clusters, release.object));
  if (!renders) return { message: "The bot can't read its source, since that repository is not connected." };
  if (isRefusal(renders))
    return { ...unknownRelease, isRetryable: renders.isRetryable === true || renders.code.endsWith("-unreachable") };

  if (renders.length > 0 && !renders.some((rendered) => mayHaveRelease(rendered, release))) return null;
  return { message: "Its source may still have the bad release, or a part of it." };
}

/** The plan of a sync does not show the workload, so its two sides come from the workload's revisions. */
async function readRelease(clusters: Clusters, { changes, restored }: Plan): Promise<RolledBack | null> {
  const all = allObjectChanges(changes).filter(({ object }) => !isSuspendable(object.kind));
  const change = all.find(({ object }) =>
    restored ? fullName(object) === fullName(restored.object) : all.length === 1,
  );
  if (change !== undefined) {
    const { before, after } = withZeros(change);
    return before === null || after === null ? null : { object: change.object, bad: before, good: after };
  }
  if (restored === undefined) return null;

  const live = await readLive(clusters, restored.object);
  const revisions = isRefusal(live) ? live : await listRevisions(clusters, live);
  if (isRefusal(revisions)) return null;

  const [bad, good] = [restored.replaces, restored.name].map((name) => revisions.find((one) => one.name === name));
  if (bad === undefined || good === undefined) return null;
  const asWorkload = ({ template }: Revision): JsonObject => ({ spec: { template } });
  return { object: restored.object, bad: asWorkload(bad), good: asWorkload(good) };
}
