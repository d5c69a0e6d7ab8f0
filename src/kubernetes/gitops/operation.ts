// Starts an Argo CD sync operation from a clean state, recognizes it by its token, and stops it.

import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { appKinds } from "../../core/kube/gitops-app.ts";
import { type Call, requestAnnotation } from "../../core/kube/kube.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";

/**
 * The controller merges a new operation into the state of the last one, and resumes from the result: with that one's `prune` and
 * `resources`. So the state is cleared in the same write, as `SetAppOperation` does (util/argo/argo.go). Like the version guard,
 * this is added when the call is sent: it is no part of the digest, and it also holds for plans that are stored without it.
 */
export function withoutLastOperation({ object: { kind }, call }: Pick<ObjectChange, "object" | "call">): Call {
  const isApplication = kind.group === appKinds.argo.group && kind.resource === appKinds.argo.resource;
  if (!isApplication || call.contentType !== "application/merge-patch+json") return call;
  if (!isJsonObject(at(call.body, "operation"))) return call;
  return { ...call, body: { ...mapAt(call.body), status: { operationState: null } } };
}

export const carriesToken = (operation: Json | undefined, token: string): boolean =>
  listAt(operation, "info").some((one) => textAt(one, "name") === requestAnnotation && textAt(one, "value") === token);

/** The controller keeps such an operation running, and deploys when the window opens (controller/sync.go). */
export const isBlockedByWindow = (state: JsonObject): boolean =>
  textAt(state, "message").startsWith("Sync operation blocked by sync window");

export type StopStep =
  /** No operation with the token waits or runs. `phase` is how it ended, if Argo CD still tells. */
  | { readonly kind: "over"; readonly phase: string }
  | { readonly kind: "terminating" }
  | { readonly kind: "withdraw" | "terminate"; readonly patch: JsonObject };

/** The next step towards stopping the sync with this token. Another's operation is never touched. */
export function nextStopStep(app: JsonObject, token: string, now: number): StopStep {
  const state = mapAt(app, "status", "operationState");
  const phase = carriesToken(state.operation, token) ? textAt(state, "phase") : "";
  const isWaiting = carriesToken(app.operation, token);
  if (phase !== "Running" && phase !== "Terminating")
    return isWaiting ? { kind: "withdraw", patch: { operation: null } } : { kind: "over", phase };
  // The controller ends no operation while a window blocks it, and none that was withdrawn just as it began.
  const hasNothingToCleanUp =
    isWaiting && isBlockedByWindow(state) && listAt(state, "syncResult", "resources").length === 0;
  if (hasNothingToCleanUp || app.operation === undefined) {
    const finishedAt = `${new Date(now).toISOString().slice(0, 19)}Z`;
    const operationState = { phase: "Failed", message: "Operation withdrawn: its request has ended", finishedAt };
    return { kind: "withdraw", patch: { operation: null, status: { operationState } } };
  }
  // As `argocd app terminate-op`: the controller deletes the hooks that run, and ends the operation.
  return phase === "Running"
    ? { kind: "terminate", patch: { status: { operationState: { phase: "Terminating" } } } }
    : { kind: "terminating" };
}
