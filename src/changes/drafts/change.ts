// Helpers that build the exact patch call for one Kubernetes object, and the draft of a plan.
import type { JsonObject } from "../../core/json/json.ts";
import { fieldManager, type ObjectRef, pathOf } from "../../core/kube/kube.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import type { Draft } from "../../core/records/plan.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { normalizeForChange, normalizeObject } from "../../kubernetes/normalise.ts";

export const strategicMerge = "application/strategic-merge-patch+json";
export const mergePatch = "application/merge-patch+json";
export const jsonPatch = "application/json-patch+json";
export const applyPatch = "application/apply-patch+yaml";

/** How long a rollout is watched before it counts as unconfirmed. This is twice the default progress deadline. */
export const rolloutTimeoutMs = 20 * minuteMs;

/** A strategic merge patch of the live object, guarded by the uid and resourceVersion that were read. */
export function patchChange(live: Live, body: JsonObject): ObjectChange {
  return {
    kind: "object",
    object: live.ref,
    operation: "update",
    call: {
      method: "PATCH",
      path: pathOf(live.ref),
      query: { fieldManager, fieldValidation: "Strict" },
      contentType: strategicMerge,
      body,
      guard: "body-metadata",
    },
    before: normalizeObject(live.object),
  };
}

/** A merge patch, which custom kinds take too. It is sent only while these fields of the status stay as they are now. */
export function guardedMergePatch(live: Live, body: JsonObject, statusFields: readonly string[]): ObjectChange {
  const change = patchChange(live, body);
  const call = { ...change.call, contentType: mergePatch };
  return { ...change, call, statusFields, before: normalizeForChange({ statusFields }, live.object) };
}

/** A guarded patch of the status subresource. The verb needs `get` and `patch` on it, and `patch` on the object for recovery. */
export function statusPatchChange(live: Live, status: JsonObject, unchanged: readonly string[] = []): ObjectChange {
  const change = guardedMergePatch(live, { status }, [...new Set([...Object.keys(status), ...unchanged])]);
  return { ...change, call: { ...change.call, path: pathOf(live.ref, "status") } };
}

/** For a call that only triggers the object: if these fields change after the request, it needs a new approval. */
export const withBoundFields = (change: ObjectChange, ...fields: readonly string[]): ObjectChange => ({
  ...change,
  bound: { fields },
});

export type DraftParts = Pick<Draft, "title" | "changes" | "goals" | "undo"> & Partial<Draft>;

/** Builds a draft, with defaults for the fields that most verbs leave empty. */
export function draft(parts: DraftParts): Draft {
  return { risks: [], observations: [], notes: [], verifyWithinMs: rolloutTimeoutMs, followUp: null, ...parts };
}

/** Formats an object for a sentence: `checkout in shop on production`. */
export function formatObjectInProse(object: ObjectRef): string {
  const place = object.namespace === null ? "" : ` in ${object.namespace}`;
  return `${object.name}${place} on ${object.cluster}`;
}
