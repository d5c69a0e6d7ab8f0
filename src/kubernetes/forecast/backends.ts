// Works out which pods a Service selects now, and which it will select once the controllers have settled.

import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import type { Found } from "../affected/reader.ts";
import { podOf } from "../affected/workloads.ts";
import { controllerReference } from "../gitops/claimed-owners.ts";
import { podWorkloadKey } from "../pod-workload.ts";
import { podName, selectorOf, selects, selectsTemplate } from "../relations/service-pods.ts";
import { ordinalIn } from "../relations/stateful-names.ts";
import { hasOrdinal } from "./claims.ts";
import type { Known, Write } from "./finding.ts";
import { controllerKey, formatSelector, isActive, workloadKey } from "./pods.ts";
import { isReplacedAlike } from "./replacements.ts";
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
    if (write === undefined || (await isReplacedAlike(around, write, service))) next.push(pod.live.object);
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
