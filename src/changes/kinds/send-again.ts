// Says which calls to a cluster may be sent again while the first one may still arrive.

import type { V1Job } from "@kubernetes/client-node";
import { isDeclarative } from "../../core/kube/declarative.ts";
import { listAt, numberAt, type WithStates } from "../../core/kube/fields.ts";
import { isEviction } from "../../core/kube/kube.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";

/** An update or a deletion is never among them. It is sent again only after a new version has stopped the first call. */
export function maySendObjectAgain(change: PreviewedChange, request: Request, now: number): boolean {
  // Evicting the same pod twice is harmless.
  if (isEviction(change.call)) return true;
  return change.operation === "create" && (isHarmlessTwice(change) || mayRunCreateAgain(change, request, now));
}

/** Both calls have the same name and body, so they make one object. An unreadable one may be there already. */
function isHarmlessTwice({ object, call, isUnreadable }: PreviewedChange): boolean {
  const hasOwner = listAt(call.body, "metadata", "ownerReferences").length > 0;
  return isDeclarative(object) && isUnreadable !== true && !hasOwner;
}

/**
 * A run has no person to check the outcome, and the server accepts only one of two POSTs with the same name. The exception
 * is an object that its owner or its TTL may have removed since, because it could have done its work already.
 */
function mayRunCreateAgain(
  { call, after }: WithStates<PreviewedChange, V1Job>,
  request: Request,
  now: number,
): boolean {
  if (request.under === undefined || call.method !== "POST") return false;
  const ttlMs = numberAt(after, Infinity, "spec", "ttlSecondsAfterFinished") * 1_000;
  return listAt(call.body, "metadata", "ownerReferences").length === 0 && now < request.createdAt + ttlMs;
}
