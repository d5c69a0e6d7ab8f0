// Compares a workload with what its last known write left, to find the writes and fields that no watch has reported.

import { addWrites } from "../../changes/history/add-writes.ts";
import { fieldName, findStanding, isSameObject, toChangedObject } from "../../changes/history/fields.ts";
import { contentEdits, findChange } from "../../changes/history/request-write.ts";
import { textAt } from "../../core/json/json.ts";
import { fieldManager, fullName, type KubeObject, type ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { Edit } from "../../core/records/edit.ts";
import type { Request } from "../../core/records/request.ts";
import type { History, Write } from "../../core/records/workload-history.ts";
import { editsByManifest, isSameValue, valueAt } from "../../kubernetes/edits.ts";
import { readScalerSince } from "../../kubernetes/live/scaler.ts";
import { managedWrites, secondsAt } from "../../kubernetes/writers.ts";
import { specFingerprint } from "../after-change/changed-since.ts";
import { isAsLeft, stateLeftBy } from "../auto-undo/check.ts";
import { outsideWrite, type Watched } from "./outside-writes.ts";

export interface Look {
  /** The request that is being checked, and the cluster as its requester sees it. */
  readonly request: Request;
  readonly cluster: Cluster;
  readonly object: ObjectRef;
  readonly live: KubeObject;
  /** `live` was read after this time, and before the history. */
  readonly readAt: number;
}

export async function findUnreported(history: History, look: Look, { changes }: Watched): Promise<readonly Write[]> {
  const { live, request, cluster, readAt } = look;
  const workload = toChangedObject(look.object);
  const own = history.writes.find((write) => write.request?.id === request.id);
  const last = history.writes.findLast(
    (write) => isSameObject(write.object, workload) || mayRestart(write, workload.name),
  );
  if (own === undefined || last === undefined || last.at < own.at) return [];
  if (last === own && own.left === undefined && hasDeployedMore(look))
    return [outsideWrite(workload, own.at + 1, "template")];
  // The object may have been read before another request wrote it.
  if ((last.endedAt ?? readAt) >= readAt && (last !== own || own.left === undefined)) return [];
  const left = specFingerprint(live);
  if (last.left === undefined) return [{ ...last, left }];
  const isEdited = last.left.spec !== left.spec;
  const { replicas } = last.left;
  const isScaled =
    replicas !== undefined && (await readScalerSince(cluster, live, { replicas, since: last.at })) === "somebody";
  if (!isEdited && !isScaled) return [];
  const seen = changes.find((change) => isSameObject(change, workload) && (change.what === "scaled") !== isEdited);
  const others = managedWrites(live).filter((entry) => textAt(entry, "manager") !== fieldManager);
  const times = [seen?.at ?? 0, ...others.map((entry) => 1_000 * secondsAt(entry, "time"))].filter(
    (at) => at > last.at,
  );
  // The earliest possible time clears the write of no harm.
  const at = times.length === 0 ? last.at + 1 : Math.min(...times);
  return [
    {
      ...outsideWrite(workload, at, isEdited ? "template" : "at-once"),
      fields: isScaled ? ["spec.replicas"] : [],
      left,
    },
  ];
}

/** A Rollout restarts without a new template. */
const mayRestart = ({ effect, object, request }: Write, name: string): boolean =>
  effect === "template" || (object.kind === "ConfigMap" && request?.names?.includes(name) === true);

/** One sync may deploy somebody else's commit together with the request's. The plan of an undo tells what to expect. */
function hasDeployedMore({ request, object, live }: Look): boolean {
  const left = stateLeftBy(request);
  const change = findChange(request, object);
  if (left?.object !== fullName(object) || change === undefined || isAsLeft(live, left)) return false;
  return !contentEdits(change).some((edit) => isLost(live, edit));
}

/** A field of the request that has another value now was written by a later write whose fields are not all known. */
export function withLostFields(history: History, { request, object, live }: Look): History {
  const own = history.writes.find((write) => write.request?.id === request.id);
  const change = findChange(request, object);
  if (own === undefined || change === undefined) return history;
  const later = history.writes.filter(({ at, effect }) => at > own.at && effect === "template");
  const writer = later.findLast((write) => write.request === undefined || write.fields.includes("sync"));
  if (writer === undefined) return history;
  const isHidden = request.plan.isRedacted === true || change.shown !== undefined;
  const mayBeUnsynced = own.request?.isIndirect === true && own.endedAt === null;
  const fields = contentEdits(change)
    .filter(({ path }) => path[1] === "template" && (!isHidden || path.at(-1) === "image"))
    .filter((edit) => isLost(live, edit))
    .filter(({ path, before }) => !mayBeUnsynced || !isSameValue(path, valueAt(live, path), before))
    .map(({ path }) => fieldName(path))
    .filter((field) => findStanding({ ...own, fields: [field] }, later).kind === "holds");
  if (fields.length === 0) return history;
  const write = writer.request === undefined ? writer : outsideWrite(own.object, writer.at, "none");
  return addWrites(history, [{ ...write, fields }]);
}

function isLost(live: KubeObject, { path, after }: Edit): boolean {
  const value = valueAt(live, path);
  return after === undefined ? value !== undefined : editsByManifest(value, after, path).length > 0;
}
