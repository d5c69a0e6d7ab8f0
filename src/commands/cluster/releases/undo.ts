// Plans the way back from a request of a release: it restores the fields that were replaced, and deletes what was new.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { sameJson } from "../../../core/json/digest.ts";
import { mapAt, textAt } from "../../../core/json/json.ts";
import { fieldManager, type KubeObject, type ObjectRef, pathOf } from "../../../core/kube/kube.ts";
import type { PastApply } from "../../../core/ports/applied-releases.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isOfKind, memberKey, type SavedWrite } from "../../../core/records/applied-release.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { buildMergePatch } from "../../../kubernetes/merge-patch.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { revert } from "../../../kubernetes/revert.ts";
import type { Entry } from "../manifests/entry.ts";
import { createByApply } from "../manifests/new-objects.ts";
import { inWriteOrder } from "../manifests/order.ts";
import { type ChangedSince, findChangedSince } from "./changed-since.ts";
import { isBeingDeleted } from "./deletable.ts";
import { type Deletions, type Kept, sortDeletions } from "./in-use.ts";
import { findObstacle, joinWrites } from "./reversible.ts";

export interface PlannedUndo extends Deletions {
  /** In the order of their writes. */
  readonly entries: readonly Entry[];
  readonly changedSince: readonly ChangedSince[];
}

/** What the undo does about one object. With none of these, the object is back already. */
interface Way {
  readonly entry?: Entry;
  readonly deletion?: Live;
  readonly kept?: Kept;
  readonly changedSince?: ChangedSince | null;
}

export async function planUndo(
  ports: Pick<Ports, "clusters" | "nameCheck" | "appliedReleases">,
  cluster: Cluster,
  past: PastApply,
): Promise<PlannedUndo | Refusal> {
  const writes = joinWrites(past.writes);
  const keys = writes.map(({ object }) => memberKey(object));
  const members = await ports.appliedReleases.find(past.release.clusterUid, keys);
  const moved = new Map(
    members.filter(({ release }) => release !== past.release.name).map((one) => [one.key, one.release]),
  );

  const answers = await mapConcurrently(writes, 8, (write) =>
    findWay(cluster, write, moved.get(memberKey(write.object))),
  );
  const refusal = answers.find(isRefusal);
  if (refusal !== undefined) return refusal;

  const ways = answers.filter((way): way is Way => !isRefusal(way));
  const entries = inWriteOrder(ways.flatMap(({ entry }) => entry ?? []));
  const candidates = ways.flatMap(({ deletion }) => deletion ?? []);
  const { deleted, kept } = await sortDeletions(ports, candidates, entries);
  return {
    entries,
    deleted,
    kept: [...ways.flatMap((way) => way.kept ?? []), ...kept],
    changedSince: ways.flatMap(({ changedSince }) => changedSince ?? []),
  };
}

async function findWay(cluster: Cluster, write: SavedWrite, movedTo: string | undefined): Promise<Way | Refusal> {
  // The cluster may have another name by now.
  const ref: ObjectRef = { ...write.object, cluster: cluster.info.name };
  const keep = (why: string): Way => ({ kept: { ref, why } });
  const obstacle = findObstacle(write);
  if (obstacle !== null) return keep(obstacle);

  const object = await cluster.read(ref);
  if (isRefusal(object)) return object;
  if (write.operation === "delete") return object === null ? createAgain(ref, write) : keep("it exists again");
  if (object === null || isBeingDeleted(object))
    return write.operation === "create" ? {} : keep("it has been deleted since");
  if (textAt(object, "metadata", "uid") !== ref.uid) return keep("it has been deleted and created again since");

  const live = { ref, object };
  const changedSince = findChangedSince(write, live);
  if (write.operation === "update") return { ...restoreFields(write, live), changedSince };
  return movedTo === undefined ? { deletion: live, changedSince } : keep(`it belongs to release ${movedTo} now`);
}

function restoreFields({ before, after }: SavedWrite, { ref, object }: Live): Way {
  const present = normalizeObject(object);
  const whole = mapAt(revert({ before, after, live: present }));
  const restored = keepingClaims(present, whole);
  const why = "fewer pods would delete their claims";
  const body = buildMergePatch(present, restored);
  if (Object.keys(body).length === 0) return restored === whole ? {} : { kept: { ref, why } };

  const change: ObjectChange = {
    kind: "object",
    object: ref,
    operation: "update",
    call: {
      method: "PATCH",
      path: pathOf(ref),
      query: { fieldManager },
      contentType: "application/merge-patch+json",
      body,
      guard: "body-metadata",
    },
    before: present,
  };
  const remark = restored !== whole && { remark: `${ref.kind.kind} ${ref.name} keeps its replicas, as ${why}.` };
  return { entry: { ref, live: object, after: restored, changes: [change], ...remark } };
}

/** A StatefulSet may delete the claims of the pods that it gives up. Returns `restored` itself if it gives up none. */
function keepingClaims(present: KubeObject, restored: KubeObject): KubeObject {
  const deletesClaims = [present, restored].some(
    (state) => textAt(state, "spec", "persistentVolumeClaimRetentionPolicy", "whenScaled") === "Delete",
  );
  const { replicas = 1, ordinals } = mapAt(present, "spec");
  const { replicas: wanted = 1, ordinals: wantedOrdinals, ...spec } = mapAt(restored, "spec");
  if (!deletesClaims || (Number(wanted) >= Number(replicas) && sameJson(ordinals, wantedOrdinals))) return restored;
  return { ...restored, spec: { ...spec, replicas, ...(ordinals && { ordinals }) } };
}

function createAgain(ref: ObjectRef, { before }: SavedWrite): Way {
  const content = withoutAssigned(ref, before ?? {});
  const change = createByApply({ place: ref, content });
  return { entry: { ref: change.object, live: null, after: content, changes: [change] } };
}

/** Another Service may have the old addresses by now, and controllers write their own metadata again. */
function withoutAssigned(ref: ObjectRef, object: KubeObject): KubeObject {
  const { finalizers: _finalizers, ownerReferences: _owners, ...metadata } = mapAt(object, "metadata");
  const { "deployment.kubernetes.io/revision": _revision, ...annotations } = mapAt(metadata, "annotations");
  const cleaned = { ...object, metadata: { ...metadata, annotations } };
  if (!isOfKind(ref, "services") || textAt(object, "spec", "clusterIP") === "None") return cleaned;

  const { clusterIP: _address, clusterIPs: _addresses, ...spec } = mapAt(object, "spec");
  return { ...cleaned, spec };
}
