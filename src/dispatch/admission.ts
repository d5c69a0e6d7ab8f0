// Answers a cluster's admission webhook: checks that a write belongs to an approved plan that is running.

import { isDeepStrictEqual } from "node:util";
import { lastRestartTime, restartChange } from "../changes/drafts/restart.ts";
import { parseRequestId } from "../core/ids.ts";
import type { Json, JsonObject } from "../core/json/json.ts";
import { at, mapAt, textAt } from "../core/json/json.ts";
import type { ObjectRef } from "../core/kube/kube.ts";
import { fullName, pathOf } from "../core/kube/kube.ts";
import type { Store } from "../core/ports/store.ts";
import type { ReleaseChange } from "../core/records/helm.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { objectChanges } from "../core/records/plan.ts";
import type { Request } from "../core/records/request.ts";
import type { TemporaryChange } from "../core/records/temporary-change.ts";
import { withoutAllocated } from "../kubernetes/allocated.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";
import { carriesToken } from "../kubernetes/gitops/stop-operation.ts";
import { mergedValues } from "../kubernetes/merge-patch.ts";
import { normalizeForChange } from "../kubernetes/normalise.ts";
import { splitPatch } from "../kubernetes/routes.ts";
import { clusterConfig } from "./cluster-config.ts";
import type { Deps } from "./deps.ts";
import { findStartedSync, stopPrefix } from "./syncs/started.ts";

export interface Admission {
  readonly cluster: string;
  /** The claim in the caller's `extra` user info. */
  readonly claim: string;
  readonly operation: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  readonly before: JsonObject | null;
  readonly after: JsonObject | null;
}

export async function isAdmitted(deps: Pick<Deps, "store" | "config">, write: Admission): Promise<boolean> {
  // Around a write, the bot may bump an object's version or change its field managers. That changes no content.
  if (write.operation === "UPDATE" && write.subresource === "" && changedFields(write).length === 0) return true;
  if (write.claim.startsWith("undo-"))
    return isUndo(await deps.store.temporaryChanges.get(write.claim.slice("undo-".length)), write);
  if (write.claim.startsWith(stopPrefix)) return isWithdrawal(deps.store, write);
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
  if (request.plan.changes.some((change) => change.kind === "release" && isReleaseWrite(change, write))) return true;
  const unstable = clusterConfig(deps, write.cluster)?.unstablePaths ?? [];
  return objectChanges(request.plan.changes).some((change) => {
    if (!isForObject(change.object, write)) return false;
    const sentValues = [change.call.body, change.before];
    const planned = { ...change, after: withoutAllocated(change.after, sentValues) };
    return isPlanned(planned, { ...write, after: withoutAllocated(write.after, sentValues) }, unstable);
  });
}

/** Checks the audit log, and does not trust the stored request. */
async function isApprovedDigest({ audit }: Store, { id, plan }: Request): Promise<boolean> {
  const records = await audit.list({ request: id, codes: ["request.approved", "breakglass.used"], limit: 100 });
  return records.some(({ digest, outcome }) => outcome === "ok" && digest === plan.digest);
}

function changedFields(
  { before, after }: Pick<Admission, "before" | "after">,
  change: Pick<PreviewedChange, "statusFields"> = {},
) {
  return fieldDifferences(before && normalizeForChange(change, before), after && normalizeForChange(change, after));
}

function isForObject({ cluster, kind, namespace, name, uid }: ObjectRef, write: Admission): boolean {
  const isSameUid = write.before === null || textAt(write.before, "metadata", "uid") === uid;
  // For a Namespace object, the API server reports its own name as the namespace.
  return (
    isSameUid &&
    isDeepStrictEqual(
      [cluster, kind.group, kind.resource, namespace ?? name, name],
      [write.cluster, write.group, write.resource, write.namespace, write.name],
    )
  );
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
  const statusFields = [write.before, write.after].flatMap((state) => Object.keys(mapAt(state, "status")));
  const written = changedFields(write, write.subresource === "status" ? { statusFields } : change);
  return isDeepStrictEqual(written.filter(isCompared), changedFields(change, change).filter(isCompared));
}

/** A Job without labels gets those of its pods, but only after admission. */
function asStored({ resource, after }: Admission): JsonObject | null {
  if (resource !== "jobs" || at(after, "metadata", "labels") !== undefined) return after;
  return {
    ...after,
    metadata: { ...mapAt(after, "metadata"), labels: mapAt(after, "spec", "template", "metadata", "labels") },
  };
}

/** The bot syncs an app to its commit while the request is being verified. It stores the operation before it sends it. */
function isSyncOfCommit({ execution }: Request, write: Admission): boolean {
  const { before, after } = write;
  const sync = execution?.commit?.syncs?.at(-1);
  if (sync === undefined || before === null || write.subresource !== "" || !isForObject(sync.app, write)) return false;
  return (
    before.operation === undefined &&
    changedFields({ before: { ...before, operation: sync.operation }, after }).length === 0
  );
}

/** The users of a ConfigMap restart while its request is being verified. The bot stores each restart before it sends it. */
function isRestartOfUser({ plan, execution }: Request, write: Admission): boolean {
  const { before, after } = write;
  const ref = plan.goals
    .flatMap((goal) => (goal.kind === "commit" ? goal.afterwards : [goal]))
    .flatMap((goal) => (goal.kind === "config" ? goal.users : []))
    .find(({ object, effect }) => effect === "restart" && isForObject(object, write))?.object;
  if (ref === undefined || before === null || after === null || write.subresource !== "") return false;
  if (!execution?.restarts?.some(({ object, isDone }) => object === fullName(ref) && !isDone)) return false;
  const { call } = restartChange({ ref, object: before }, lastRestartTime({ ref, object: after }));
  return changedFields({ before: mergedValues(before, mapAt(call.body)), after }).length === 0;
}

/** A canary takes its later steps while its request is being verified. It stores each before it sends it. */
function isNextStep(temporary: TemporaryChange | null, write: Admission): boolean {
  const next = temporary?.ending === null && temporary.outcome === null ? temporary.course?.next : null;
  return temporary !== null && !!next && setsWeights(temporary, next, write);
}

function setsWeights({ object, canary }: TemporaryChange, split: Json, write: Admission): boolean {
  const { before, after } = write;
  if (canary === undefined || before === null || write.subresource !== "" || !isForObject(object, write)) return false;
  const spec = { ...mapAt(before, "spec"), ...mapAt(splitPatch(before, canary.to, split), "spec") };
  return after !== null && changedFields({ before: { ...before, spec }, after }).length === 0;
}

/** Only the request's own operation is removed, and only after the audit log says so. */
async function isWithdrawal({ requests, audit }: Store, write: Admission): Promise<boolean> {
  const id = parseRequestId(write.claim.slice(stopPrefix.length));
  const request = id === null ? null : await requests.get(id);
  const sync = request && findStartedSync(request);
  if (request === null || sync === null || write.operation !== "UPDATE" || !isForObject(sync.object, write))
    return false;
  const { operation, ...rest } = write.before ?? {};
  if (!carriesToken(operation, sync.token) || changedFields({ before: rest, after: write.after }).length > 0)
    return false;
  return (await audit.list({ request: request.id, code: "termination.intended", limit: 1 })).length > 0;
}

function isUndo(temporary: TemporaryChange | null, write: Admission): boolean {
  if (temporary?.isUndoing !== true || write.operation !== "UPDATE" || !isForObject(temporary.object, write))
    return false;
  if (temporary.canary !== undefined) return setsWeights(temporary, temporary.before, write);
  const rest = (object: Json | undefined, [key, ...deeper]: readonly string[]): Json =>
    key === undefined ? null : { ...mapAt(object), [key]: rest(at(object, key), deeper) };
  const otherChanges = changedFields({
    before: mapAt(rest(write.before, temporary.field)),
    after: mapAt(rest(write.after, temporary.field)),
  });
  return otherChanges.length === 0 && isDeepStrictEqual(at(write.after, ...temporary.field) ?? null, temporary.before);
}
