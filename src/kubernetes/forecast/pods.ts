// Finds the pods of a workload, and the workload of a pod.

import type { V1Deployment } from "@kubernetes/client-node";
import { type Kube, mapAt, textAt } from "../../core/kube/fields.ts";
import type { KubeObject, Locator } from "../../core/kube/kube.ts";
import { hasEnded } from "../config-maps/pod-owners.ts";
import { isTrue } from "../find-condition.ts";
import { controllerReference } from "../gitops/claimed-owners.ts";
import { podWorkloadKey } from "../pod-workload.ts";
import type { Known } from "./finding.ts";
import type { Listing, Surroundings } from "./surroundings.ts";

/** The kinds that keep a number of pods running, by the kind in `podWorkloadKey`. */
export const keepers: ReadonlyMap<string, string> = new Map([
  ["Deployment", "deployments.apps"],
  ["StatefulSet", "statefulsets.apps"],
  ["DaemonSet", "daemonsets.apps"],
  ["Rollout", "rollouts.argoproj.io"],
  ["ReplicaSet", "replicasets.apps"],
  ["ReplicationController", "replicationcontrollers"],
]);

export const keeperResources: readonly string[] = [...keepers.values()];

/** As `podWorkloadKey` spells it. */
export const workloadKey = ({ kind, name }: Locator): string => `${kind.kind}/${name}`;

/** The same for a pod's direct owner, which for a Deployment's pod is its ReplicaSet. */
export function controllerKey({ live }: Known): string {
  const owner = controllerReference(live.object);
  return `${textAt(owner, "kind")}/${textAt(owner, "name")}`;
}

export const isActive = ({ live }: Known): boolean => !hasEnded(live.object);

export const isReady = (pod: Known): boolean => isActive(pod) && isTrue(pod.live.object, "Ready");

export function formatSelector(labels: KubeObject): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${String(value)}`)
    .join();
}

/** Empty for a pod without a controller, and for that of a Job or an operator. */
export async function findKeeper(around: Surroundings, pod: Known): Promise<Listing> {
  const [kind = "", name = ""] = podWorkloadKey(pod.live.object).split("/");
  const resource = keepers.get(kind);
  if (resource === undefined) return { items: [], gaps: [] };

  const { items, gaps } = await around.now({ cluster: pod.cluster, namespace: pod.namespace }, [resource]);
  return { items: items.filter((workload) => workload.name === name), gaps };
}

export async function listPodsOf(around: Surroundings, { live }: Known): Promise<Listing> {
  const { cluster, namespace } = live.ref;
  const workload: Kube<V1Deployment> = live.object;
  const labelSelector = formatSelector(mapAt(workload, "spec", "selector", "matchLabels"));
  const { items, gaps } = await around.now({ cluster, namespace, labelSelector }, ["pods"]);
  const isOwn = (pod: Known): boolean =>
    [podWorkloadKey(pod.live.object), controllerKey(pod)].includes(workloadKey(live.ref));
  return { items: items.filter(isOwn), gaps };
}
