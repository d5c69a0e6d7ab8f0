// Answers a cluster's admission webhook: checks that a write belongs to an approved plan that is running.

import { isDeepStrictEqual } from "node:util";
import type { V1Job } from "@kubernetes/client-node";
import { parseRequestId } from "../core/ids.ts";
import type { JsonObject } from "../core/json/json.ts";
import { at, type Kube, mapAt, type WithStates } from "../core/kube/fields.ts";
import { pathOf } from "../core/kube/kube.ts";
import type { WithConditions } from "../core/kube/shapes.ts";
import type { ReleaseChange } from "../core/records/helm.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { objectChanges } from "../core/records/plan.ts";
import { withoutAllocated } from "../kubernetes/allocated.ts";
import { isApprovedDigest } from "./admission/approved-digest.ts";
import {
  isEndOfCommand,
  isNextStep,
  isRestartOfUser,
  isSyncOfCommit,
  isUndo,
  isWithdrawal,
} from "./admission/later-writes.ts";
import { type Admission, changedFields, isForObject } from "./admission/write.ts";
import { clusterConfig } from "./cluster-config.ts";
import type { Deps } from "./deps.ts";
import { stopPrefix } from "./syncs/started.ts";

export async function isAdmitted(deps: Pick<Deps, "store" | "config">, write: Admission): Promise<boolean> {
  // Around a write, the bot may bump an object's version or change its field managers. That changes no content.
  if (write.operation === "UPDATE" && write.subresource === "" && changedFields(write).length === 0) return true;
  if (write.claim.startsWith("undo-"))
    return isUndo(await deps.store.temporaryChanges.get(write.claim.slice("undo-".length)), write);
  if (write.claim.startsWith(stopPrefix))
    return (write.resource === "jobs" ? isEndOfCommand : isWithdrawal)(deps.store, write);
  const id = parseRequestId(write.claim);
  const request = id === null ? null : await deps.store.requests.get(id);
  if (request === null || !(await isApprovedDigest(deps.store, request))) return false;
  if (request.state === "verifying")
    return (
      isSyncOfCommit(request, write) ||
      isRestartOfUser(request, write) ||
      isNextStep(await deps.store.temporaryChanges.get(request.id), write)
    );
  if (request.state !== "executing") return false;
  if (isRestartOfUser(request, write)) return true;
  if (request.plan.changes.some((change) => change.kind === "release" && isReleaseWrite(change, write))) return true;
  const unstable = clusterConfig(deps, write.cluster)?.unstablePaths ?? [];
  return objectChanges(request.plan.changes).some((change) => {
    if (!isForObject(change.object, write)) return false;
    const sentValues = [change.call.body, change.before];
    const planned = { ...change, after: withoutAllocated(change.after, sentValues) };
    return isPlanned(planned, { ...write, after: withoutAllocated(write.after, sentValues) }, unstable);
  });
}

/** Helm writes these without a dry run, so only their names can be compared. */
function isReleaseWrite(
  { cluster, namespace, name, objects, hooks, unchanged }: ReleaseChange,
  write: Admission,
): boolean {
  if (write.subresource !== "" || write.cluster !== cluster) return false;
  if (
    write.resource === "secrets" &&
    write.namespace === namespace &&
    write.name.startsWith(`sh.helm.release.v1.${name}.v`)
  )
    return true;
  const releaseObjects = [...unchanged, ...[...objects, ...hooks].map(({ object }) => object)];
  return releaseObjects.some((ref) => isForObject({ ...ref, uid: "" }, { ...write, before: null }));
}

function isPlanned(change: PreviewedChange, write: Admission, unstable: readonly string[]): boolean {
  if (change.call.path.slice(pathOf(change.object).length + 1) !== write.subresource) return false;
  if (write.subresource === "eviction") return true;
  if (change.operation !== write.operation.toLowerCase()) return false;
  if (change.operation === "delete") return true;
  // A plan holds no values of a Secret.
  const isCompared = ({ path }: { readonly path: string }) =>
    !unstable.includes(path) && !(write.resource === "secrets" && /^\.?data\b/.test(path));
  if (change.operation === "create")
    return !changedFields({ before: change.after, after: asStored(write) }).some(isCompared);
  // A plan names only some fields of a status, and the others must stay as they are.
  const statusFields = [write.before, write.after].flatMap((state: Kube<WithConditions> | null) =>
    Object.keys(mapAt(state, "status")),
  );
  const written = changedFields(write, write.subresource === "status" ? { statusFields } : change);
  return isDeepStrictEqual(written.filter(isCompared), changedFields(change, change).filter(isCompared));
}

/** A Job without labels gets those of its pods, but only after admission. */
function asStored({ resource, after }: WithStates<Admission, V1Job>): JsonObject | null {
  if (resource !== "jobs" || at(after, "metadata", "labels") !== undefined) return after;
  return {
    ...after,
    metadata: { ...mapAt(after, "metadata"), labels: mapAt(after, "spec", "template", "metadata", "labels") },
  };
}
