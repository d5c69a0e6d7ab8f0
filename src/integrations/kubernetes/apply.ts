// Previews and prepares a server-side apply with its takeover, which makes the server remove what the manifest omits.
// New objects are applied too: after a `POST`, the next apply would conflict with the sender's own fields. The field
// manager is `kubectl`, so that a person's next `kubectl apply` has no conflicts.

import { canonicalJson, sameJson } from "../../core/json/digest.ts";
import { isJsonObject, type Json, type JsonObject, mapAt, textAt } from "../../core/json/json.ts";
import { jsonLimits } from "../../core/json/read-json.ts";
import { type Call, type KubeObject, requestAnnotation } from "../../core/kube/kube.ts";
import type { WriteOptions, WriteOutcome } from "../../core/ports/cluster-writes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { afterTakeover, mergeManifest } from "../../kubernetes/apply-result.ts";
import { applyManager, isOwnConflict } from "../../kubernetes/field-managers.ts";
import { buildMergePatch } from "../../kubernetes/merge-patch.ts";
import { lastAppliedAnnotation, normalizeObject } from "../../kubernetes/normalise.ts";
import { managedFieldsAfterTakeover } from "../../kubernetes/takeover.ts";
import { annotationManager } from "../../kubernetes/writers.ts";
import type { Answer } from "./answer.ts";
import type { Api } from "./api.ts";
import { fieldConflicts, statusSentence, toRefusal, unreachable } from "./refusals.ts";
import { type ApiRequest, parseClusterJson } from "./request.ts";
import { turnedAway } from "./turned-away.ts";

export function isApplied(call: Call): boolean {
  return call.contentType === "application/apply-patch+yaml" && call.query.fieldManager === applyManager;
}

/** The answers of a dry run that the takeover may change: an updated object, a conflict, and an invalid result. */
const dependsOnOwners: ReadonlySet<number> = new Set([200, 409, 422]);

/**
 * A dry run can't see the takeover. So the bot works out which fields go, and dry-runs that result as a patch, for the
 * server's defaults, validation and admission. `request` is the dry run of the apply itself.
 */
export async function previewApply(
  api: Api,
  call: Call,
  request: ApiRequest,
  read?: KubeObject,
): Promise<Json | null | Refusal> {
  const first = await api.send(request);
  if (isRefusal(first)) return first;
  const live = first.kind === "answer" ? await readLive(api, call, first, read) : null;
  if (isRefusal(live)) return live;
  if (first.kind !== "answer" || !isJsonObject(live)) return api.bodyOf(first, call.path);

  const owners = fieldConflicts(first).map(({ message }) => message.replace(/^conflict with /, ""));
  const isOwn = owners.length > 0 && owners.every((owner) => isOwnConflict(live, owner));
  const answer = isOwn ? await api.send({ ...request, query: { ...request.query, force: "true" } }) : first;
  if (isRefusal(answer)) return answer;

  // The merged object may be invalid only with a field that goes, such as a `value` beside the new `valueFrom`.
  const applied = api.bodyOf(answer, call.path);
  const isInvalid = answer.kind === "answer" && answer.status === 422;
  const merged = isInvalid ? mergeManifest(live, mapAt(call.body)) : applied;
  if (isRefusal(merged) || !isJsonObject(merged)) return applied;
  const desired = afterTakeover(live, call, merged);
  if (sameJson(desired, merged)) return applied;

  const patched = await api.send({
    ...request,
    query: { fieldManager: applyManager, dryRun: "All" },
    contentType: "application/merge-patch+json",
    body: JSON.stringify(buildMergePatch(normalizeObject(live), normalizeObject(desired))),
  });
  return api.bodyOf(patched, call.path);
}

/** Returns the object that a dry run started from, or null if the takeover can't change its answer. */
async function readLive(api: Api, call: Call, answer: Answer, read?: KubeObject): Promise<Json | null | Refusal> {
  if (!dependsOnOwners.has(answer.status)) return null;

  // A Secret that was read has tags in place of its values.
  const result = answer.status === 200 && read?.kind !== "Secret" ? api.bodyOf(answer, call.path) : null;
  const version = isRefusal(result) ? undefined : mapAt(result, "metadata").resourceVersion;
  const isCurrent = read !== undefined && version !== undefined && version === mapAt(read, "metadata").resourceVersion;
  return isCurrent ? read : api.get(call.path);
}

export type TakenOver = { readonly fresh: KubeObject | null } | { readonly ended: WriteOutcome };

/**
 * Transfers field ownership just before the approved call, and changes nothing else. If the process dies here, the
 * object is unchanged and the next apply finds the fields taken over. Returns the object with its new version, or the
 * write's outcome.
 */
export async function takeOver(api: Api, call: Call, options: WriteOptions): Promise<TakenOver> {
  const { fresh } = options;
  const managedFields = fresh === null ? null : managedFieldsAfterTakeover(fresh, call);
  if (fresh === null || managedFields === null) return { fresh };
  const { uid, resourceVersion } = mapAt(fresh, "metadata");
  const request = {
    method: "PATCH",
    path: call.path,
    query: { fieldManager: applyManager },
    contentType: "application/merge-patch+json",
    body: JSON.stringify({ metadata: { uid, resourceVersion, managedFields } }),
    requestId: options.requestId,
    deadlineMs: options.deadlineMs,
  } as const;
  const answer = await api.sendChecked(request, options.checkBeforeSend);
  if (isRefusal(answer)) return { ended: { kind: "refused", refusal: answer } };
  if (answer.kind === "not-sent") return { ended: answer };
  // Whether or not the patch arrived, the approved call was not sent. The next apply sees any takeover.
  if (answer.kind === "no-answer") return { ended: { kind: "refused", refusal: unreachable(api.cluster, answer) } };
  if (answer.status === 409 || answer.status === 404)
    return { ended: { kind: "stale", says: statusSentence(answer, call.path) } };
  const later = turnedAway(call.path, answer);
  if (later !== null) return { ended: later };
  if (answer.status > 299) return { ended: { kind: "refused", refusal: toRefusal(api.cluster, answer, call.path) } };
  const why = (await options.checkBeforeSend?.()) ?? null;
  if (why !== null) return { ended: { kind: "not-sent", why } };
  return { fresh: isJsonObject(answer.body) ? withVersionOf(fresh, answer.body) : fresh };
}

/** Copies only the version: other writers' changes are not ours, and a Secret's values must stay masked. */
function withVersionOf(object: KubeObject, written: JsonObject): KubeObject {
  const { resourceVersion = "" } = mapAt(written, "metadata");
  return { ...object, metadata: { ...mapAt(object, "metadata"), resourceVersion } };
}

/** Controllers may write in between, but only a few times. */
const maxAttempts = 4;

/**
 * Removes the version guards and the request id from the last-applied annotation, where the API server copies them.
 * Otherwise kubectl's next apply would send them, which the server rejects for custom resources. A failure here does
 * not undo the change.
 */
export async function fixLastApplied(
  api: Api,
  call: Call,
  options: Pick<WriteOptions, "requestId" | "deadlineMs">,
  written: KubeObject,
): Promise<void> {
  const sent = textAt(written, ...annotationPath);
  const manifest = asManifest(sent);
  if (manifest === null || manifest === sent) return;
  let current = written;
  for (let attempt = 0; attempt < maxAttempts && textAt(current, ...annotationPath) === sent; attempt += 1) {
    const answer = await api.send({
      method: "PATCH",
      path: call.path,
      query: { fieldManager: annotationManager, force: "true" },
      contentType: call.contentType,
      body: JSON.stringify(withAnnotation(current, manifest)),
      requestId: options.requestId,
      deadlineMs: options.deadlineMs,
    });
    if (isRefusal(answer) || answer.kind === "no-answer" || answer.status !== 409) return;
    const reread = await api.get(call.path);
    if (isRefusal(reread) || !isJsonObject(reread)) return;
    current = reread;
  }
}

const annotationPath = ["metadata", "annotations", lastAppliedAnnotation] as const;

function withAnnotation({ apiVersion = "", kind = "", metadata }: KubeObject, applied: string): JsonObject {
  const { name = "", uid = "", resourceVersion = "" } = mapAt(metadata);
  return {
    apiVersion,
    kind,
    metadata: { name, uid, resourceVersion, annotations: { [lastAppliedAnnotation]: applied } },
  };
}

/** Returns null if the text is not a manifest: a webhook may have replaced it. */
function asManifest(sent: string): string | null {
  const manifest = parseClusterJson(sent, jsonLimits.cluster);
  if (!isJsonObject(manifest)) return null;
  const { uid: _uid, resourceVersion: _version, ...metadata } = mapAt(manifest, "metadata");
  const { [requestAnnotation]: _request, ...annotations } = mapAt(metadata, "annotations");
  return `${canonicalJson({ ...manifest, metadata: { ...metadata, annotations } })}\n`;
}
