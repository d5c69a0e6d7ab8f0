// Suggests fixes for a full node, and for a workload whose requests or limits are missing or too low.

import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import { type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { ManualFix, Problem } from "../../../core/verbs/check.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { parseQuantity } from "../../../kubernetes/quantity.ts";
import { describeFix, isSafeInCommand, manualFix } from "./fixes.ts";

export interface Owner {
  readonly kind: string;
  readonly name: string;
}

export interface ContainerUsage {
  readonly container: string | null;
  readonly cpuMillicores: number;
  readonly memoryBytes: number;
}

type Fixes = Pick<Problem, "fix" | "byHand">;

/** Returns the workload that controls a pod, or null for a standalone pod. */
export function findOwner({ object }: Live): Owner | null {
  const owner = listAt(object, "metadata", "ownerReferences").find((reference) => at(reference, "controller") === true);
  const [kind, name] = [textAt(owner, "kind"), textAt(owner, "name")];
  if (owner === undefined || kind === "Node") return null;
  const hash = `-${textAt(object, "metadata", "labels", "pod-template-hash")}`;
  return name.endsWith(hash) ? { kind: "Deployment", name: name.slice(0, -hash.length) } : { kind, name };
}

/** The scheduler respects requests but ignores limits, so a cordon helps only if limits are overcommitted. */
export function fixForNode({ ref, object }: Live, isOvercommitted: boolean): Fixes {
  if (isOvercommitted && at(object, "spec", "unschedulable") !== true)
    return { fix: { label: "Cordon", command: `cordon ${typedName(ref)}` } };
  return { fix: describeFix(ref), byHand: manualFix("Add a node, or lower what its largest pods ask for", null) };
}

/** An idle container uses next to nothing, and needs more to start. */
const minLimitBytes = 64 * 2 ** 20;

const formatMebibytes = (bytes: number): string => `${Math.max(1, Math.ceil(bytes / 2 ** 20))}Mi`;
const formatMillicores = (millicores: number): string => `${Math.max(10, Math.round(millicores))}m`;
const resourceAmount = (container: Json | undefined, ...path: string[]): number | null =>
  parseQuantity(textAt(container, "resources", ...path));

/** Returns null for other owners: a ReplicaSet outside a Deployment has a controller that would restore its template. */
function setResourcesCommand(pod: Live, container: string, flags: string): string | null {
  const owner = findOwner(pod);
  if (owner === null || !["Deployment", "StatefulSet", "DaemonSet"].includes(owner.kind)) return null;
  const target = `${owner.kind.toLowerCase()}/${owner.name} -n ${pod.ref.namespace}`;
  return `kubectl set resources ${target} -c ${container} ${flags}`;
}

/**
 * Suggests values from current usage. A guessed memory limit could kill the container, so without metrics the person
 * fills them in.
 */
export function fixForMissingResources(pod: Live, usages: readonly ContainerUsage[]): ManualFix {
  const commands = listAt(pod.object, "spec", "containers").flatMap((container) => {
    const name = textAt(container, "name");
    const use = usages.find((usage) => usage.container === name);
    const lacks = (...path: string[]) =>
      resourceAmount(container, ...path) === null && at(pod.object, "spec", "resources", ...path) === undefined;
    const requests = [
      ...(lacks("requests", "cpu") ? [`cpu=${use ? formatMillicores(use.cpuMillicores) : "CPU"}`] : []),
      ...(lacks("requests", "memory") ? [`memory=${use ? formatMebibytes(use.memoryBytes) : "SIZE"}`] : []),
    ];
    const limit =
      use &&
      formatMebibytes(
        Math.max(2 * use.memoryBytes, minLimitBytes, resourceAmount(container, "requests", "memory") ?? 0),
      );
    const flags = [
      ...(requests.length > 0 ? [`--requests ${requests.join()}`] : []),
      ...(lacks("limits", "memory") ? [`--limits memory=${limit ?? "SIZE"}`] : []),
    ];
    return flags.length === 0 ? [] : [setResourcesCommand(pod, name, flags.join(" "))];
  });
  if (commands.includes(null)) return manualFix("Set them in the manifest that the pod comes from", null);
  const paste = commands.join("\n");
  return manualFix(/=(?:CPU|SIZE)/.test(paste) ? "Set them, with your own values" : "Set them from its use now", paste);
}

/** More replicas share the CPU load of a Deployment. They rarely lower the memory of each. */
export function fixForNearLimit(pod: Live, spec: Json | undefined, usage: { resource: string; pods: number }): Fixes {
  const { resource, pods } = usage;
  const raised = 1.5 * (resourceAmount(spec, "limits", resource) ?? 0);
  const value = resource === "cpu" ? formatMillicores(raised * 1_000) : formatMebibytes(raised);
  const paste = setResourcesCommand(pod, textAt(spec, "name"), `--limits ${resource}=${value}`);
  const owner = findOwner(pod);
  if (resource !== "cpu" || owner?.kind !== "Deployment" || !isSafeInCommand(owner.name))
    return { fix: describeFix(pod.ref), byHand: manualFix(`Raise the limit to ${value}`, paste) };
  return {
    fix: { label: `Scale to ${pods + 1}`, command: `scale ${deploymentTarget(pod.ref, owner)} ${pods + 1}` },
    byHand: manualFix(`Add a replica, or raise the limit to ${value}`, paste),
  };
}

const deploymentTarget = ({ cluster, namespace }: ObjectRef, { name }: Owner): string =>
  `${cluster}:${namespace}/deployment/${name}`;
