// Checks that the present state of a workload is one that an undo may restore.

import { numberAt } from "../../core/json/json.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { Ports } from "../../core/ports/index.ts";
import type { Goal } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { knownBadUndo, noExactUndo } from "../../core/verbs/undo-if-worse.ts";
import { crashReason, runningPods } from "../../kubernetes/live/crashing-pods.ts";
import { readLive, requireCluster } from "../../kubernetes/live/live.ts";
import { rolloutStatus } from "../../kubernetes/rollout-status.ts";

/** `goals` are those of the change for this workload. */
export async function checkRestorable(
  ports: Ports,
  object: ObjectRef,
  goals: readonly Goal[],
): Promise<Refusal | null> {
  return (await checkNotHeld(ports, object)) ?? checkHealthy(ports.clusters, goals, object);
}

/** Refuses during a temporary change: the undo would bring back the temporary value, and nothing would end it. */
async function checkNotHeld({ pastChanges }: Ports, object: ObjectRef): Promise<Refusal | null> {
  const isHeld = (await pastChanges.held()).some((held) => fullName(held.object) === fullName(object));
  return isHeld ? noExactUndo(`A temporary change of ${object.name} is not over yet.`) : null;
}

/** The undo restores what runs now, so that must be healthy. */
async function checkHealthy(clusters: Clusters, goals: readonly Goal[], object: ObjectRef): Promise<Refusal | null> {
  const cluster = requireCluster(clusters, object.cluster);
  if (isRefusal(cluster)) return cluster;
  const live = await readLive(clusters, object);
  if (isRefusal(live)) return live;
  const pods = await runningPods(cluster, live);
  if (isRefusal(pods)) return noExactUndo(`The bot can't see the pods. ${pods.message}`);
  const crash = pods.map(crashReason).find((reason) => reason !== null);
  if (crash !== undefined) return knownBadUndo(object, `Its pods fail now (${crash}).`);
  const status = rolloutStatus(live.object);
  if (status.kind === "failed") return knownBadUndo(object, "Its last rollout failed.");
  if (goals.some(({ kind }) => kind === "replicas")) return null;
  if (status.kind === "progressing" && isBetweenRevisions(live.object))
    return noExactUndo("Its last rollout has not ended, so the present revision is not known to work.");
  const ready = numberAt(live.object, numberAt(live.object, 0, "status", "numberReady"), "status", "readyReplicas");
  if (ready > 0) return null;
  return pods.length === 0
    ? noExactUndo("It has no pods, so the bot can't see whether it gets worse.")
    : knownBadUndo(object, "None of its pods is ready.");
}

/** A rollout is also "progressing" while an autoscaler adds a pod. */
function isBetweenRevisions(object: KubeObject): boolean {
  const count = (name: string): number => numberAt(object, 0, "status", name);
  if (count("observedGeneration") < numberAt(object, 0, "metadata", "generation")) return true;
  return (
    count("updatedReplicas") + count("updatedNumberScheduled") < count("replicas") + count("currentNumberScheduled")
  );
}
