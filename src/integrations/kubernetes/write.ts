// Sends dry runs and guarded writes to the cluster. A write is sent once; an uncertain outcome is `unknown`.
import { canonicalJson } from "../../core/json/digest.ts";
import { isJsonObject, type Json, textAt } from "../../core/json/json.ts";
import { type Call, isEviction, type KubeObject } from "../../core/kube/kube.ts";
import type { WriteOptions, WriteOutcome } from "../../core/ports/cluster-writes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Answer } from "./answer.ts";
import type { Api } from "./api.ts";
import { isApplied, previewApply, takeOver } from "./apply.ts";
import { evictionRetry } from "./eviction.ts";
import { guardedBody, objectPath } from "./guard.ts";
import { fieldConflicts, isRejection, statusSentence, toRefusal, unreachable } from "./refusals.ts";
import type { ApiRequest } from "./request.ts";
import { turnedAway } from "./turned-away.ts";

/** Masks the Secret values of an object before it leaves the adapter. */
export type MaskSecrets = (object: KubeObject) => KubeObject;

/**
 * Runs the call as a server-side dry run, which changes nothing and is safe to repeat. Returns null for a deletion that
 * would succeed, and for an eviction that would succeed now or later.
 */
export async function preview(
  api: Api,
  call: Call,
  maskSecrets: MaskSecrets,
  read?: KubeObject,
): Promise<KubeObject | null | Refusal> {
  const strict: Readonly<Record<string, string>> = call.method === "DELETE" ? {} : { fieldValidation: "Strict" };
  const request: ApiRequest = {
    method: call.method,
    path: call.path,
    query: { ...call.query, ...strict, dryRun: "All" },
    contentType: call.contentType,
    body: canonicalJson(call.method === "DELETE" ? dryDeletion(call) : call.body),
    deadlineMs: api.timing.callMs,
  };
  const body = isApplied(call) ? await previewApply(api, call, request, read) : await dryRun(api, call, request);
  if (isRefusal(body)) return body;
  return call.method === "DELETE" || !isJsonObject(body) ? null : maskSecrets(body);
}

async function dryRun(api: Api, call: Call, request: ApiRequest): Promise<Json | null | Refusal> {
  const answer = await api.send(request);
  if (isRefusal(answer)) return answer;
  if (answer.kind === "answer" && isEviction(call) && (answer.status === 404 || evictionRetry(call, answer) !== null))
    return null;
  return api.bodyOf(answer, call.path);
}

/**
 * Puts `dryRun` into a deletion's body. The API server ignores the query's options if the body has any (apiserver
 * endpoints/handlers/delete.go), so with `dryRun` only in the query it would really delete.
 */
function dryDeletion(call: Call): Json {
  return { ...(isJsonObject(call.body) ? call.body : {}), dryRun: ["All"] };
}

/** Never retries. `WriteOutcome` explains each result. */
export async function write(
  deps: { readonly api: Api; readonly shown: MaskSecrets },
  call: Call,
  options: WriteOptions,
): Promise<WriteOutcome> {
  const { api, shown } = deps;
  const takeover = isApplied(call) ? await takeOver(api, call, options) : options;
  if ("ended" in takeover) return takeover.ended;
  const { fresh } = takeover;
  const request: ApiRequest = {
    method: call.method,
    path: call.path,
    query: call.query,
    contentType: call.contentType,
    body: guardedBody(call, { fresh, requestId: options.requestId }),
    requestId: options.requestId,
    deadlineMs: options.deadlineMs,
  };
  const answer = await api.sendChecked(request, options.checkBeforeSend);
  if (isRefusal(answer)) return { kind: "refused", refusal: answer };
  if (answer.kind === "not-sent") return answer;
  if (answer.kind === "no-answer") {
    if (!answer.mayHaveLanded) return { kind: "refused", refusal: unreachable(api.cluster, answer) };
    return { kind: "unknown", says: `Cluster ${api.cluster} did not answer the write (${answer.message}).` };
  }
  if (answer.status < 200 || answer.status >= 300)
    return await failedWriteOutcome(api, call, { ...options, fresh }, answer);
  const outcome = writtenOutcome(api, answer, shown);
  if (outcome.kind !== "written" || fresh === options.fresh) return outcome;
  return { ...outcome, takeoverVersion: textAt(fresh, "metadata", "resourceVersion") };
}

function writtenOutcome(api: Api, answer: Answer, maskSecrets: MaskSecrets): WriteOutcome {
  const body: Json | undefined = answer.body;
  if (!isJsonObject(body)) {
    return { kind: "unknown", says: `Cluster ${api.cluster} answered ${answer.status} with an unreadable body.` };
  }
  const auditId = answer.header("audit-id") === "" ? null : answer.header("audit-id");
  return { kind: "written", stored: textAt(body, "kind") === "Status" ? null : maskSecrets(body), auditId };
}

async function failedWriteOutcome(api: Api, call: Call, options: WriteOptions, answer: Answer): Promise<WriteOutcome> {
  const later = turnedAway(call.path, answer);
  if (later !== null) return later;
  const retry = evictionRetry(call, answer);
  if (retry !== null) return { kind: "turned-away", ...retry };
  const message = statusSentence(answer, call.path);
  const refused: WriteOutcome = { kind: "refused", refusal: toRefusal(api.cluster, answer, call.path) };
  if (answer.status === 409) return fieldConflicts(answer).length > 0 ? refused : { kind: "stale", says: message };
  if (answer.status === 404 && call.guard !== "create")
    return { kind: "stale", says: `The object was deleted: ${message}` };
  // A failed `test` and a malformed patch give the same 422, and so do a foreign uid and bad values. Only reading the
  // object distinguishes them.
  if (answer.status === 422 && call.guard !== "create" && (await hasChanged(api, call, options.fresh))) {
    return { kind: "stale", says: "The object changed since it was read." };
  }
  if (answer.status < 500 || isRejection(answer)) return refused;
  return { kind: "unknown", says: `Cluster ${api.cluster} answered the write with ${answer.status}: ${message}` };
}

async function hasChanged(api: Api, call: Call, fresh: KubeObject | null): Promise<boolean> {
  const request: ApiRequest = { method: "GET", path: objectPath(call.path), deadlineMs: api.timing.callMs };
  const answer = await api.send(request);
  if (isRefusal(answer) || answer.kind === "no-answer") return false;
  if (answer.status === 404) return true;
  const version = (object: Json | undefined): string =>
    `${textAt(object, "metadata", "uid")} ${textAt(object, "metadata", "resourceVersion")}`;
  return answer.status === 200 && version(answer.body) !== version(fresh ?? {});
}
