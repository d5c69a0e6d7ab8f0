// Works out which pods a Service selects now, and which it will select once the controllers have settled.

import type { V1Deployment } from "@kubernetes/client-node";
import { at, type Kube } from "../../core/kube/fields.ts";
import { type KubeObject, labelsOf, resourceName } from "../../core/kube/kube.ts";
import type { Found } from "../affected/reader.ts";
import { podOf } from "../affected/workloads.ts";
import { controllerReference } from "../gitops/claimed-owners.ts";
import { podWorkloadKey } from "../pod-workload.ts";
import { podName, selectorOf, selects, selectsTemplate } from "../relations/service-pods.ts";
import { ordinalIn } from "../relations/stateful-names.ts";
import { selectorMatches } from "../selectors/matches.ts";
import { hasOrdinal } from "./claims.ts";
import type { Known, Write } from "./finding.ts";
import { hasNode } from "./placement.ts";
import { controllerKey, findKeeper, formatSelector, isActive, workloadKey } from "./pods.ts";
import type { Outlook } from "./rollouts.ts";
import { asKnown, type Scope, type Surroundings } from "./surroundings.ts";

export function isBackendOf(service: KubeObject, { object, before }: Write): boolean {
  const pod = podOf(before ?? {});
  return resourceName(object) === "pods" ? selects(service, pod) : selectsTemplate(service, pod, object.name);
}

export async function listSelected(
  around: Surroundings,
  { cluster, namespace }: Scope,
  service: KubeObject | null,
): Promise<{ readonly pods: readonly Known[]; readonly gaps: readonly Found[] }> {
  const labelSelector = formatSelector(selectorOf(service));
  if (labelSelector === "") return { pods: [], gaps: [] };

  const { items, gaps } = await around.now({ cluster, namespace, labelSelector }, ["pods"]);
  return { pods: items.filter((pod) => isActive(pod) && selects(service, pod.live.object)), gaps };
}

/** `outlooks` are those of the Service's namespace. One template stands for all new pods of a workload. */
export async function listNextBackends(
  around: Surroundings,
  { live }: Known,
  outlooks: readonly Outlook[],
): Promise<readonly KubeObject[]> {
  const service = live.object;
  const byWorkload = new Map(outlooks.map((outlook) => [workloadKey(outlook.write.object), outlook]));
  const next: KubeObject[] = [];

  for (const pod of (await listSelected(around, live.ref, service)).pods) {
    const outlook = byWorkload.get(podWorkloadKey(pod.live.object)) ?? findUnownedSet(byWorkload, pod);
    const write = around.writeOf(pod);
    if (outlook !== undefined && !(outlook.keepsOldPods && keepsNumber(outlook, pod))) continue;
    if (write === undefined || (await isReplacedAlike(around, pod, write))) next.push(pod.live.object);
  }

  // A controller may delete what the plan has written.
  const isLast = (write: Write): boolean => around.writeOf(asKnown(write)) === write;
  const written = around.writes.filter(isLast).flatMap(({ object, after }) => {
    const isHere = object.cluster === live.ref.cluster && object.namespace === live.ref.namespace;
    return isHere && resourceName(object) === "pods" && after !== null && selects(service, after) ? [after] : [];
  });
  const started = outlooks.flatMap((outlook) => {
    const { newPod } = outlook;
    return newPod !== null && isLast(outlook.write) && selectsNewPod(service, outlook, newPod) ? [newPod] : [];
  });
  return [...next, ...written, ...started];
}

/** A ReplicaSet that has outlived its Deployment still has the name that its pods are known by. */
function findUnownedSet(byWorkload: ReadonlyMap<string, Outlook>, pod: Known): Outlook | undefined {
  const outlook = byWorkload.get(controllerKey(pod));
  return controllerReference(outlook?.write.before ?? {}) === undefined ? outlook : undefined;
}

function keepsNumber({ write }: Outlook, { name }: Pick<Known, "name">): boolean {
  if (resourceName(write.object) !== "statefulsets.apps" || write.after === null) return true;
  return hasOrdinal(write.after, ordinalIn(name, write.object.name) ?? 0);
}

/** A selector on a hash leaves out the pods of a new template. */
function selectsNewPod(service: KubeObject, outlook: Outlook, template: KubeObject): boolean {
  const selector = selectorOf(service);
  const name = selector[podName];
  const isByHash = Object.keys(selector).some((key) => key.endsWith("-hash"));
  if (isByHash || (typeof name === "string" && !keepsNumber(outlook, { name }))) return false;
  return selectsTemplate(service, template, outlook.write.object.name);
}

/** Whether its workload starts another pod with the same labels, after this one is deleted or has left its selector. */
async function isReplacedAlike(around: Surroundings, pod: Known, write: Write): Promise<boolean> {
  const key = podWorkloadKey(pod.live.object);
  const [keeper] = (await findKeeper(around, pod)).items;
  if (write.after !== null) {
    const workload: Kube<V1Deployment> | undefined = keeper?.live.object;
    // A pod that leaves a StatefulSet keeps the name that its replacement would need.
    if (workload === undefined || key.startsWith("StatefulSet/")) return false;
    return !selectorMatches(at(workload, "spec", "selector"), labelsOf(write.after));
  }
  if (key === "" || key.startsWith("Job/")) return false;

  const losesNode = around.writes.some(({ object }) => resourceName(object) === "nodes");
  if (!losesNode) return true;
  return !key.startsWith("DaemonSet/") && (await hasNode(around, pod.cluster, pod.live.object)) !== false;
}
