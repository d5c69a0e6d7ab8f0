// Sends one approved Kubernetes write, guarded by the live object, and compares the result with the approved one.

import type { V1DeleteOptions } from "@kubernetes/client-node";
import { dropsOnlyOwnFinalizers } from "../../approvals/risks/finalizers.ts";
import { boundContent } from "../../changes/bound-fields.ts";
import { hiddenRefusal } from "../../changes/hidden-change.ts";
import { approvedFields } from "../../changes/object-content.ts";
import { digestOf } from "../../core/json/digest.ts";
import { at, type Kube, type KubeValue, mapAt, textAt } from "../../core/kube/fields.ts";
import { fullName, isEviction, type KubeObject, pathOf, requestAnnotation } from "../../core/kube/kube.ts";
import type { WithConditions } from "../../core/kube/shapes.ts";
import type { TurnedAway } from "../../core/ports/cluster-writes.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { withoutAllocated } from "../../kubernetes/allocated.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { withoutLastOperation } from "../../kubernetes/gitops/operation.ts";
import { lastAppliedAnnotation, normalizeForChange } from "../../kubernetes/normalise.ts";
import { returnedStamps } from "../../kubernetes/write-stamps.ts";

/** What the API server's answer says about a write that it stored. */
interface Stored {
  readonly uid: string;
  readonly resourceVersion: string;
  readonly auditId: string | null;
  readonly stamps: readonly string[];
  readonly hasLastApplied: boolean;
}

export type WriteResult =
  | (Stored & { readonly kind: "written" })
  /** Stored, but not as approved: admission changed it, or somebody else wrote in between. */
  | (Stored & { readonly kind: "changed"; readonly paths: readonly string[] })
  /** The guard failed; nothing was written. */
  | { readonly kind: "stale"; readonly says: string }
  /** The object to remove is already gone or terminating; nothing was sent. */
  | { readonly kind: "gone" }
  | { readonly kind: "refused"; readonly refusal: Refusal }
  | TurnedAway
  /** Its lease was over before it could be sent; nothing was written. */
  | { readonly kind: "late" }
  /** Something forbade it right before it would have been sent, such as a freeze; nothing was written. */
  | { readonly kind: "forbidden"; readonly refusal: Refusal }
  /** It may or may not have landed. */
  | { readonly kind: "unknown"; readonly says: string };

export interface WriteInput {
  readonly cluster: Cluster;
  readonly change: PreviewedChange;
  readonly requestId: string;
  readonly deadlineMs: number;
  readonly unstablePaths: readonly string[];
  /** One of several deletions: an earlier one may have taken this object with it. */
  readonly mayBeGone?: boolean;
  /** Called after the object was read and right before the call is sent. */
  readonly checkBeforeSend: () => Promise<Refusal | "late" | null>;
}

/**
 * Reads the object, writes once and compares. It never retries. A process that stalled before the read finds here that
 * its lease is over. One that stalled after it is stopped by the versions that guard the call.
 */
export async function writeChange(input: WriteInput): Promise<WriteResult> {
  const result = await readAndWrite(input);
  return input.change.isHidden === true ? hiddenResult(result) : result;
}

async function readAndWrite(input: WriteInput): Promise<WriteResult> {
  const { cluster, change } = input;
  const fresh = await readFresh(cluster, change);
  if (isRefusal(fresh)) return { kind: "refused", refusal: fresh };
  const isEvicted = isEviction(change.call);
  if ((isEvicted || input.mayBeGone) && showsDone(change, fresh, input.requestId)) return { kind: "gone" };
  // Whatever else changed in the pod, its uid shows that it is the approved one.
  const stale = isEvicted ? null : staleReason(change, fresh);
  if (stale !== null) return { kind: "stale", says: stale };
  const blocker = await input.checkBeforeSend();
  if (blocker !== null) return notSent(blocker);
  const outcome = await cluster.write(withoutLastOperation(change), {
    fresh,
    requestId: input.requestId,
    deadlineMs: input.deadlineMs,
    checkBeforeSend: input.checkBeforeSend,
  });
  if (outcome.kind === "not-sent") return notSent(outcome.why);
  if (outcome.kind !== "written") return outcome;
  const resourceVersion = textAt(outcome.stored ?? undefined, "metadata", "resourceVersion");
  const paths = unapprovedPaths(change, outcome.stored, input.unstablePaths);
  const stamps = [...returnedStamps(outcome.stored ?? {})];
  if (outcome.takeoverVersion !== undefined) stamps.push(outcome.takeoverVersion);
  const uid = textAt(outcome.stored ?? undefined, "metadata", "uid");
  const hasLastApplied = lastAppliedAnnotation in mapAt(outcome.stored ?? undefined, "metadata", "annotations");
  const stored = { uid, resourceVersion, auditId: outcome.auditId, stamps, hasLastApplied };
  return paths.length === 0 ? { kind: "written", ...stored } : { kind: "changed", paths, ...stored };
}

/** The API server names the object, its namespace or its budget. */
function hiddenResult(result: WriteResult): WriteResult {
  switch (result.kind) {
    case "refused":
      return { ...result, refusal: hiddenRefusal(result.refusal) };
    case "turned-away":
      if (result.says === undefined) return result;
      return { ...result, says: "Its disruption budget or the deletion of its namespace blocks that." };
    case "stale":
      return { ...result, says: "It has changed in the meantime." };
    case "unknown":
      return { ...result, says: "The cluster's answer is missing or unclear." };
    // The bot's own checks give these.
    case "forbidden":
    case "late":
    case "gone":
    case "written":
    case "changed":
      return result;
  }
}

function notSent(why: Refusal | "late"): WriteResult {
  return why === "late" ? { kind: "late" } : { kind: "forbidden", refusal: why };
}

/**
 * Reads the object that guards the call, in the form the plan saw. A subresource has its own representation with the
 * same versions. An eviction has none.
 */
export async function readFresh(cluster: Cluster, change: PreviewedChange): Promise<KubeObject | null | Refusal> {
  // Its POST fails if the name is taken.
  if (change.isUnreadable === true) return null;
  return cluster.readToWrite(change.object, changeSubresource(change));
}

export function changeSubresource({ object, call }: PreviewedChange): string | undefined {
  const own = `${pathOf(object)}/`;
  return call.path.startsWith(own) && !isEviction(call) ? call.path.slice(own.length) : undefined;
}

/** Says why the approved call no longer fits: the object is replaced, missing, already there or changed. */
function staleReason(change: PreviewedChange, fresh: KubeObject | null): string | null {
  const name = fullName(change.object);
  if (change.operation === "create") return fresh === null ? null : `${name} already exists.`;
  if (fresh === null) return `${name} no longer exists.`;
  const uid = textAt(fresh, "metadata", "uid");
  if (uid !== change.object.uid)
    return `${name} was deleted and created again (uid ${uid}, approved ${change.object.uid}).`;
  const [first] = fieldDifferences(change.before, normalizeForChange(change, fresh));
  return first === undefined ? null : `${name} has changed at ${first.path} in the meantime.`;
}

/**
 * Lists the paths that the call sets and that differ from the approved values. Other fields are ignored, because
 * controllers add their own, such as a rollout's revision.
 */
export function pathsChangedSince(
  change: PreviewedChange,
  live: KubeObject | null,
  unstable: readonly string[],
): readonly string[] {
  if (change.operation === "delete" || live === null || change.after === null) return [];
  const own = new Set(fieldDifferences(change.before, change.after).map((field) => field.path));
  const isOwn = change.operation === "create" ? () => true : (path: string) => own.has(path);
  return diffFromApproved(change, live)
    .filter((field) => isOwn(field.path) && (change.operation === "update" || field.before !== undefined))
    .map((field) => field.path)
    .filter((path) => !unstable.includes(path));
}

function diffFromApproved(change: PreviewedChange, object: KubeObject) {
  const given = [change.call.body, change.before];
  return fieldDifferences(
    withoutAllocated(change.after, given),
    withoutAllocated(normalizeForChange(change, object), given),
  );
}

/** Lists the paths at which the stored object differs from the approved one. */
function unapprovedPaths(
  change: PreviewedChange,
  stored: KubeObject | null,
  unstable: readonly string[],
): readonly string[] {
  if (change.operation === "delete" || stored === null || change.after === null) return [];
  return diffFromApproved(change, stored)
    .map((field) => field.path)
    .filter((path) => !unstable.includes(path));
}

export function formatChangedPaths(change: PreviewedChange, paths: readonly string[]): string {
  return `${fullName(change.object)} was written, but a webhook or another writer changed ${paths.join(", ")}. The result is not what was approved, so the bot stopped there. Check it: \`/ops describe ${fullName(change.object)}\``;
}

/**
 * Whether an object shows that this request's call has landed: it carries the request's annotation, or every changed field
 * already has the approved value. Recovery recognises its own work by this.
 */
export function showsDone(change: PreviewedChange, live: KubeObject | null, requestId: string): boolean {
  const isDeleting = (object: KubeObject | null) => textAt(object, "metadata", "deletionTimestamp") !== "";
  const options: KubeValue<V1DeleteOptions> | undefined = change.call.body;
  const isForced = at(options, "gracePeriodSeconds") === 0;
  if (change.operation === "delete")
    return (
      live === null ||
      textAt(live, "metadata", "uid") !== change.object.uid ||
      (isDeleting(live) && !(isForced && at(live, "metadata", "deletionGracePeriodSeconds")))
    );
  // An object that is being deleted goes with its last finalizer.
  if (isDeleting(change.after) && textAt(live, "metadata", "uid") !== change.object.uid) return true;
  if (live === null || change.after === null) return false;
  if (change.operation === "update" && textAt(live, "metadata", "uid") !== change.object.uid) return false;
  if (textAt(mapAt(live, "metadata", "annotations"), requestAnnotation) === requestId) return true;
  // A creation has no fields before it, so all that it sets are compared.
  if (change.operation === "create") return pathsChangedSince(change, live, []).length === 0;
  const planned = fieldDifferences(change.before, change.after);
  const differing = new Set(diffFromApproved(change, live).map((field) => field.path));
  return planned.length > 0 && planned.every((field) => !differing.has(field.path));
}

/** A patch of the status leaves no annotation, and its controller may have acted on it and overwritten it already. */
export function mayBeOverwritten(change: PreviewedChange, live: KubeObject | null): boolean {
  if (live === null || !patchesStatus(change)) return false;
  return digestOf(statusOf(change.before)) !== digestOf(statusOf(normalizeForChange(change, live)));
}

const statusOf = (object: Kube<WithConditions> | null): KubeObject => mapAt(object, "status");

export const patchesStatus = ({ call, object }: PreviewedChange): boolean => call.path === pathOf(object, "status");

/** Compares a replanned change with the approved one, by the parts that carry meaning. */
export function hasSameMeaning(a: PreviewedChange, b: PreviewedChange): boolean {
  return meaningDigest(a) === meaningDigest(b);
}

function meaningDigest(change: PreviewedChange): string {
  const { method, path, query, contentType, body, guard } = change.call;
  return digestOf({
    uid: change.object.uid,
    name: fullName(change.object),
    method,
    path,
    query,
    contentType,
    body,
    guard,
    fields: approvedFields(change),
    status: statusOf(change.before),
    // The same call needs another rule once the object is being deleted.
    dropsOnlyOwnFinalizers: dropsOnlyOwnFinalizers(change),
    ...boundContent(change),
  });
}
