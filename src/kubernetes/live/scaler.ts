// Reads the autoscalers of a workload's namespace, to tell who scaled it.
import { numberAt, textAt } from "../../core/json/json.ts";
import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { findScaler, isAutoscalerManager, type Scaler, type Scaling } from "../autoscaled.ts";
import { findManager } from "../writers.ts";

/** An autoscaler that the caller may not list is ignored. */
export async function readScaler(cluster: Cluster, namespace: string | null, scaling: Scaling): Promise<Scaler> {
  if (isAutoscalerManager(scaling.by)) return "autoscaler";
  const kinds = await cluster.kinds();
  const list = async (resource: string, fieldSelector?: string): Promise<readonly KubeObject[] | null> => {
    const kind = isRefusal(kinds) ? kinds : kinds.find((item) => resourceName({ kind: item }) === resource);
    if (kind === undefined) return [];
    const query = { namespace, limit: 500, ...(fieldSelector && { fieldSelector }) };
    const found = isRefusal(kind) ? kind : await cluster.list({ kind, ...query });
    if (!isRefusal(found)) return found.items;
    return found.code === "cluster-unreachable" || found.code === "busy" ? null : [];
  };
  const [horizontal, scaledObjects] = await Promise.all([
    list("horizontalpodautoscalers.autoscaling"),
    list("scaledobjects.keda.sh"),
  ]);
  const needsEvents = scaling.by === null && horizontal !== null && horizontal.length > 0;
  const rescales = (needsEvents ? await list("events", "reason=SuccessfulRescale") : null) ?? [];
  const found = findScaler(scaling, { horizontal: horizontal ?? [], scaledObjects: scaledObjects ?? [], rescales });
  return found === "somebody" && (horizontal === null || scaledObjects === null) ? "unsure" : found;
}

/** Who set the replicas that the workload has now. null if it still has those that it was left with at `since`. */
export async function readScalerSince(
  cluster: Cluster,
  live: KubeObject,
  { replicas, since }: { readonly replicas: number; readonly since: number },
): Promise<Scaler | null> {
  const to = numberAt(live, replicas, "spec", "replicas");
  if (to === replicas) return null;
  return readScaler(cluster, textAt(live, "metadata", "namespace"), {
    kind: textAt(live, "kind"),
    name: textAt(live, "metadata", "name"),
    to,
    by: findManager(live, "replicas"),
    notBefore: since,
    notAfter: Number.POSITIVE_INFINITY,
  });
}
