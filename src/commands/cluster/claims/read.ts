// Reads a PersistentVolumeClaim with its class, its StatefulSet and its namespace's quotas.

import { listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { requestedSize } from "../../../kubernetes/judges/expanded.ts";
import { type Live, readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { listBeside } from "../edits/list-beside.ts";
import { listQuotas } from "../edits/quotas.ts";

export const claimResource = "persistentvolumeclaims";

export interface Claim extends Live {
  /** null: there is none. undefined: the person may not read it, and the dry run decides. */
  readonly storageClass: KubeObject | null | undefined;
  readonly quotas: readonly Live[];
  /** Set if the claim has the name that a StatefulSet gives those of one of its templates. */
  readonly statefulSet?: {
    readonly name: string;
    readonly templateSize: string;
    /** The other claims of the same template. */
    readonly siblings: readonly Live[];
  };
}

/** The old annotation comes first, as in Kubernetes' GetPersistentVolumeClaimClass. */
export const className = (claim: KubeObject): string =>
  textAt(claim, "metadata", "annotations", "volume.beta.kubernetes.io/storage-class") ||
  textAt(claim, "spec", "storageClassName");

export async function readClaim(
  { clusters, checks }: Pick<Ports, "clusters" | "checks">,
  target: ObjectRef,
): Promise<Claim | Refusal> {
  const cluster = requireCluster(clusters, target.cluster);
  if (isRefusal(cluster)) return cluster;
  const live = await readLive(clusters, target);
  if (isRefusal(live)) return live;
  const [storageClass, quotas, sets] = await Promise.all([
    readClass(cluster, live),
    listQuotas({ cluster, checks }, target),
    listBeside(cluster, target, "statefulsets.apps"),
  ]);
  if (isRefusal(sets)) return sets;
  const claim = { ...live, storageClass, quotas };
  const made = sets.flatMap(claimTemplates).find(({ makes }) => makes(target.name));
  if (made === undefined) return claim;
  const all = await listBeside(cluster, target, claimResource);
  const siblings = isRefusal(all) ? [] : all.filter(({ ref }) => ref.name !== target.name && made.makes(ref.name));
  return { ...claim, statefulSet: { name: made.name, templateSize: made.templateSize, siblings } };
}

/** A StatefulSet's claim is called TEMPLATE-SET-ORDINAL, and by default names no owner. */
const claimTemplates = ({ object, ref }: Live) =>
  listAt(object, "spec", "volumeClaimTemplates").map((template) => ({
    name: ref.name,
    templateSize: requestedSize(mapAt(template)),
    makes: (claim: string) => /^(.*)-\d+$/.exec(claim)?.[1] === `${textAt(template, "metadata", "name")}-${ref.name}`,
  }));

async function readClass(cluster: Cluster, { object, ref }: Live): Promise<KubeObject | null | undefined> {
  const name = className(object);
  if (name === "") return null;
  const kind = await cluster.kindOf("storageclasses.storage.k8s.io");
  const found = isRefusal(kind) ? kind : await cluster.read({ ...ref, kind, namespace: null, name });
  return isRefusal(found) ? undefined : found;
}
