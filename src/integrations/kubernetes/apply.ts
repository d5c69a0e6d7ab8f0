// A server-side apply as kubectl makes it: fields that client-side appliers declared are taken over, and go with the manifest.

import { canonicalJson } from "../../core/json/digest.ts";
import { isJsonObject, type JsonObject, mapAt, textAt } from "../../core/json/json.ts";
import { jsonLimits } from "../../core/json/read-json.ts";
import { type Call, fieldManager, type KubeObject, requestAnnotation } from "../../core/kube/kube.ts";
import type { WriteOptions, WriteOutcome } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { annotationManager, applyManager, takenOver, withoutEarlier } from "../../kubernetes/field-managers.ts";
import { mergePatchOf } from "../../kubernetes/merge-patch.ts";
import { lastAppliedAnnotation, meaningOf } from "../../kubernetes/normalise.ts";
import type { Answer } from "./answer.ts";
import type { Api } from "./api.ts";
import { fieldConflicts, refusalOf, statusSentence, unreachable } from "./refusals.ts";
import { parsed, turnedAwayMs } from "./request.ts";

export function isApplied(call: Call): boolean {
  return call.contentType === "application/apply-patch+yaml" && call.query.fieldManager === applyManager;
}

/** Whether all that stands in the way is an apply of this bot from when it had another name: that is taken over, too. */
export function isOwnConflict(answer: Answer): boolean {
  const conflicts = fieldConflicts(answer);
  return conflicts.length > 0 && conflicts.every(({ says }) => says === `conflict with "${fieldManager}"`);
}

/**
 * What the object will be once earlier appliers' fields are taken over. `applied` is the dry run without that; the second dry
 * run gives the server's defaults to what goes.
 */
export async function previewTakenOver(api: Api, call: Call, applied: KubeObject): Promise<KubeObject | Refusal> {
  const wanted = withoutEarlier(applied);
  const gone = mergePatchOf(applied, wanted);
  if (Object.keys(gone).length === 0) return applied;
  const live = await api.get(call.path);
  if (isRefusal(live)) return live;
  if (!isJsonObject(live)) return applied;
  const answer = await api.send({
    method: "PATCH",
    path: call.path,
    query: { fieldManager: applyManager, dryRun: "All" },
    contentType: "application/merge-patch+json",
    body: JSON.stringify(mergePatchOf(meaningOf(live), meaningOf(wanted))),
    deadlineMs: api.timing.callMs,
  });
  const body = api.bodyOf(answer, call.path);
  return isRefusal(body) || isJsonObject(body) ? body : applied;
}

export type TakenOver = { readonly fresh: KubeObject | null } | { readonly ended: WriteOutcome };

/**
 * Right before the approved call: the fields change hands, and nothing else of the object does. A process that ends here leaves
 * the object as it was, and the next apply finds it taken over. Answers the object with its new version, or how the write ended.
 */
export async function takeOver(api: Api, call: Call, options: WriteOptions): Promise<TakenOver> {
  const { fresh } = options;
  const managedFields = fresh === null ? null : takenOver(fresh, textAt(call.body, "apiVersion"));
  if (fresh === null || managedFields === null) return { fresh };
  const { uid, resourceVersion } = mapAt(fresh, "metadata");
  const answer = await api.send({
    method: "PATCH",
    path: call.path,
    query: { fieldManager: applyManager },
    contentType: "application/merge-patch+json",
    body: JSON.stringify({ metadata: { uid, resourceVersion, managedFields } }),
    requestId: options.requestId,
    deadlineMs: options.deadlineMs,
  });
  if (isRefusal(answer)) return { ended: { kind: "refused", refusal: answer } };
  // Whether it landed or not: the approved call was not sent, and what changed hands is for the next apply to find.
  if (answer.kind === "no-answer") return { ended: { kind: "refused", refusal: unreachable(api.cluster, answer) } };
  if (answer.status === 409 || answer.status === 404)
    return { ended: { kind: "stale", says: statusSentence(answer, call.path) } };
  const afterMs = turnedAwayMs(call.path, answer);
  if (afterMs !== null) return { ended: { kind: "turned-away", afterMs } };
  if (answer.status > 299) return { ended: { kind: "refused", refusal: refusalOf(api.cluster, answer, call.path) } };
  const why = (await options.whyNotSend?.()) ?? null;
  if (why !== null) return { ended: { kind: "not-sent", why } };
  return { fresh: isJsonObject(answer.body) ? withVersionOf(fresh, answer.body) : fresh };
}

/** Only the version: what others wrote in between is not ours, and values of a Secret stay what they were replaced by. */
function withVersionOf(object: KubeObject, written: JsonObject): KubeObject {
  const { resourceVersion = "" } = mapAt(written, "metadata");
  return { ...object, metadata: { ...mapAt(object, "metadata"), resourceVersion } };
}

/** Controllers write in between, and a few times at the most. */
const tries = 4;

/**
 * The API server writes the manifest as it was sent into the last-applied annotation, with the versions that guarded it and the
 * mark of the request. They are taken out again, or kubectl's next apply would send them: of a custom resource the server refuses
 * that. Whatever goes wrong here, the change itself is written.
 */
export async function mendAnnotation(
  api: Api,
  call: Call,
  options: Pick<WriteOptions, "requestId" | "deadlineMs">,
  written: KubeObject,
): Promise<void> {
  const sent = textAt(written, ...annotationPath);
  const manifest = asManifest(sent);
  if (manifest === null || manifest === sent) return;
  let stands = written;
  for (let tried = 0; tried < tries && textAt(stands, ...annotationPath) === sent; tried += 1) {
    const answer = await api.send({
      method: "PATCH",
      path: call.path,
      query: { fieldManager: annotationManager, force: "true" },
      contentType: call.contentType,
      body: JSON.stringify(withAnnotation(stands, manifest)),
      requestId: options.requestId,
      deadlineMs: options.deadlineMs,
    });
    if (isRefusal(answer) || answer.kind === "no-answer" || answer.status !== 409) return;
    const now = await api.get(call.path);
    if (isRefusal(now) || !isJsonObject(now)) return;
    stands = now;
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

/** null for what is no manifest: a webhook may have put other words there. */
function asManifest(sent: string): string | null {
  const manifest = parsed(sent, jsonLimits.cluster);
  if (!isJsonObject(manifest)) return null;
  const { uid: _uid, resourceVersion: _version, ...metadata } = mapAt(manifest, "metadata");
  const { [requestAnnotation]: _request, ...annotations } = mapAt(metadata, "annotations");
  return `${canonicalJson({ ...manifest, metadata: { ...metadata, annotations } })}\n`;
}
