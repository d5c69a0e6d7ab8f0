// Checks that an automatic undo still fits: the harm lasts, nobody has changed the workload, and what it restores works.

import { isDeepStrictEqual } from "node:util";
import { mapValues } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { StateAfterChange } from "../../core/records/auto-undo.ts";
import { podSpecPath } from "../../core/records/edit.ts";
import { findCommit } from "../../core/records/git.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { allObjectChanges, type Plan } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { valueAt } from "../../kubernetes/edits.ts";
import { crashReason, runningPods } from "../../kubernetes/live/crashing-pods.ts";
import { type Live, readLive, requireCluster } from "../../kubernetes/live/live.ts";
import { readScalerSince } from "../../kubernetes/live/scaler.ts";
import { podState } from "../../kubernetes/pod-state.ts";
import { mergeValue } from "../../kubernetes/three-way-merge.ts";
import { sortEnv, workloadStateOf } from "../../kubernetes/workload-state.ts";

const changedSince = (name: string): Refusal =>
  refuse("stale-object", `Somebody has changed ${name} since.`, `See what changed: \`/ops changes ${name}\``);

function workloadChangeIn({ changes }: Plan, { object: name }: StateAfterChange): PreviewedChange {
  const change = allObjectChanges(changes).find(({ object }) => name === undefined || fullName(object) === name);
  if (change === undefined) throw new Error("a change and its undo are about the same workload");
  return change;
}

/** `left`: the workload as the change left it. Reads with the requester's rights. */
export async function checkUnchanged(clusters: Clusters, plan: Plan, left: StateAfterChange): Promise<Live | Refusal> {
  const change = workloadChangeIn(plan, left);
  const name = fullName(change.object);
  const live = await readLive(clusters, change.object);
  if (isRefusal(live)) return live;
  const now = workloadStateOf(live.object);
  const isSame =
    live.ref.uid === change.object.uid &&
    [now, workloadStateOf(mapValues(live.object, sortEnv))].some(({ digest }) => digest === left.digest) &&
    // A higher revision shows a template that was changed and changed back.
    now.revision <= left.revision;
  if (!isSame) return changedSince(name);
  const cluster = requireCluster(clusters, live.ref.cluster);
  if (isRefusal(cluster)) return cluster;
  const scaler = await readScalerSince(cluster, live.object, { replicas: left.replicas, since: left.since ?? 0 });
  if (scaler === "unsure") return refuse("busy", `It is not known yet whether an autoscaler has scaled ${name}.`, "");
  return scaler === "somebody" ? changedSince(name) : live;
}

/** Called whenever the undo is planned again, so also after a hold, a conflict or a crash. */
export async function checkUndoFits(clusters: Clusters, undo: Plan, left: StateAfterChange): Promise<Refusal | null> {
  const live = await checkUnchanged(clusters, undo, left);
  if (isRefusal(live)) return live;
  const cluster = requireCluster(clusters, live.ref.cluster);
  if (isRefusal(cluster)) return cluster;
  const change = workloadChangeIn(undo, left);
  const [from, to] = [valueAt(change.before, podSpecPath), valueAt(change.after, podSpecPath)];
  if (isDeepStrictEqual(from, to) || to === undefined) return null;
  const pods = await runningPods(cluster, live);
  if (isRefusal(pods)) return pods;
  // A pod of the earlier revision already has what the undo restores.
  const old = pods.filter(({ spec }) => isDeepStrictEqual(mergeValue(spec, from, to), spec));
  const crash = old.map(crashReason).find((reason) => reason !== null);
  // One pod of the old revision may fail under the load that the new ones don't take.
  if (crash === undefined || old.some((pod) => podState(pod).ready)) return null;
  const hint = `Find the cause: \`/ops diagnose ${fullName(live.ref)}\``;
  return refuse("no-exact-undo", `The pods of the earlier revision fail too (${crash}).`, hint);
}

/** Checks that the harm lasts, since an undo may have been on hold for minutes. `change` is the request that it undoes. */
export function checkStillWorse(change: Request | null): Refusal | null {
  const { verdict, ownFailureAt } = change?.afterChange ?? {};
  if (verdict === undefined || verdict.kind === "worse" || verdict.kind === "unknown") return null;
  if (verdict.kind === "mixed" && ownFailureAt !== undefined) return null;
  return refuse("no-exact-undo", "The harm is over, or is no longer sure to come from the change.", "");
}

/** A commit takes several calls after the claim, and its pull request may wait. A commit that has landed is still synced. */
export function checkUndoInTime({ undoes, plan, execution }: Request, now: number): Refusal | null {
  if (undoes === undefined || findCommit(plan.changes) === undefined || execution?.commit?.landed !== undefined)
    return null;
  return now < undoes.until ? null : refuse("expired", "The window of the undo has ended.", "");
}
