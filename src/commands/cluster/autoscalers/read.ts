// Finds the autoscaler that a target stands for, and its workload. KEDA's own HPA stands for its ScaledObject.

import { numberAt } from "../../../core/json/json.ts";
import { fullName, type ObjectRef, resourceName, typedName } from "../../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../../core/refusal.ts";
import {
  findScaledObjectName,
  hpaResource,
  scaledObjectResource,
  scales,
  scaleTargetRef,
} from "../../../kubernetes/autoscalers/bounds.ts";
import { type Live, readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { readReferred } from "../../../kubernetes/live/rollouts.ts";
import { rolloutsRunning } from "../../../kubernetes/live/with-rollouts.ts";
import { listBeside } from "../edits/list-beside.ts";

export interface Autoscaled {
  /** The object that has the bounds. */
  readonly autoscaler: Live;
  /** The HPA that does the scaling. null for a ScaledObject that has none, as while it is paused. */
  readonly hpa: Live | null;
  readonly workload: Live;
  /** For a Rollout: the workload in its `workloadRef`, which has its pod template. */
  readonly referred: Live | null;
  readonly replicas: number;
  /** Further autoscalers of the same workload. */
  readonly others: readonly Live[];
}

export async function readAutoscaled(clusters: Clusters, target: ObjectRef): Promise<Autoscaled | Refusal> {
  const cluster = requireCluster(clusters, target.cluster);
  if (isRefusal(cluster)) return cluster;
  const [typed, hpas, scaledObjects] = await Promise.all([
    readLive(clusters, target),
    listBeside(cluster, target, hpaResource),
    listBeside(cluster, target, scaledObjectResource),
  ]);
  if (isRefusal(typed)) return typed;
  if (isRefusal(hpas)) return hpas;
  const isAutoscaler = [hpaResource, scaledObjectResource].includes(resourceName(target));
  const workload = isAutoscaler ? await readScaleTarget(clusters, cluster, typed) : typed;
  if (isRefusal(workload)) return workload;
  const ownHpas = hpas.filter(({ object }) => scales(object, workload.ref));
  const plainHpas = ownHpas.filter(({ object }) => findScaledObjectName(object) === null);
  // Kubernetes' role `view` lacks ScaledObjects, and a plain HPA can do without them.
  const isPlain = plainHpas.length > 0 && plainHpas.length === ownHpas.length && !isAutoscalerOfKeda(typed);
  if (isRefusal(scaledObjects) && !(isPlain && scaledObjects.code === "cluster-forbids")) return scaledObjects;
  const keda = isRefusal(scaledObjects) ? [] : scaledObjects.filter(({ object }) => scales(object, workload.ref));
  const all = [...plainHpas, ...keda];
  const [autoscaler, second] = isAutoscaler ? all.filter((one) => isMeantBy(typed, one)) : all;
  if (autoscaler === undefined) return refuseWithout(cluster, workload);
  if (second !== undefined) return refuseSeveral(workload, all);
  const hpa = keda.includes(autoscaler)
    ? (ownHpas.find(({ object }) => findScaledObjectName(object) === autoscaler.ref.name) ?? null)
    : autoscaler;
  // A custom workload may keep its replicas in any field.
  const replicas = numberAt(workload.object, numberAt(hpa?.object, 0, "status", "currentReplicas"), "spec", "replicas");
  const referred = await readReferred(clusters, workload);
  if (isRefusal(referred)) return referred;
  return { autoscaler, hpa, workload, referred, replicas, others: all.filter((one) => one !== autoscaler) };
}

const isAutoscalerOfKeda = ({ object, ref }: Live): boolean =>
  resourceName(ref) === scaledObjectResource || (resourceName(ref) === hpaResource && !!findScaledObjectName(object));

const isMeantBy = (typed: Live, { ref }: Live): boolean =>
  ref.uid === typed.ref.uid ||
  (resourceName(ref) === scaledObjectResource && ref.name === findScaledObjectName(typed.object));

async function readScaleTarget(clusters: Clusters, cluster: Cluster, { object, ref }: Live): Promise<Live | Refusal> {
  const target = scaleTargetRef(object);
  const kind = await cluster.kindOfManifest(target.apiVersion, target.kind);
  const found = isRefusal(kind) ? kind : await readLive(clusters, { ...ref, kind, name: target.name, uid: "" });
  if (!isRefusal(found) || !["no-such-target", "no-such-kind"].includes(found.code)) return found;
  const message = `${fullName(ref)} is for the ${target.kind} ${target.name}, which does not exist.`;
  return refuse("no-such-target", message, `Check its scaleTargetRef: \`/ops describe ${typedName(ref)}\``);
}

/** A new autoscaler needs a metric and a target, and a place in Git or in the chart. No edit can say those. */
async function refuseWithout(cluster: Cluster, { ref, object }: Live): Promise<Refusal> {
  const rollouts = await rolloutsRunning(cluster, ref);
  if (rollouts.length > 0)
    return withFixes(
      rollouts.map((rollout) => ({ target: typedName(rollout.ref) })),
      refuse("no-autoscaler", `${fullName(ref)} has no autoscaler, and a Rollout runs its pods.`, ""),
    );
  const scale = `scale ${typedName(ref)} ${numberAt(object, 1, "spec", "replicas") + 1}`;
  return refuse(
    "no-autoscaler",
    `${fullName(ref)} has no HorizontalPodAutoscaler and no ScaledObject.`,
    `Add one to its chart or repository, or with \`/ops apply\`. For a fixed number of replicas: \`/ops ${scale}\``,
  );
}

function refuseSeveral({ ref }: Live, all: readonly Live[]): Refusal {
  const message = `${fullName(ref)} has ${all.length} autoscalers, which work against each other.`;
  return withFixes(
    all.map((one) => ({ target: typedName(one.ref) })),
    refuse("ambiguous-target", message, "Delete all but one, or name the one that you mean."),
  );
}
