// Checks whether Flux has finished the fetch or the sync that carries the plan's token.
// Source: `Reconcile` of its source, kustomize and helm controllers. Each stores the token after the conditions of that pass.

import { type Json, type JsonObject, textAt } from "../../core/json/json.ts";
import { conditionOf, isTrue } from "../cert-manager.ts";
import { appRow, safeLine, shortRevision } from "../gitops/app.ts";
import { fluxNameOf, formatFluxName, requestedAtAnnotation } from "../gitops/flux-source.ts";
import type { JobStatus } from "../job-status.ts";
import type { Judge } from "./judge.ts";

const status = (kind: JobStatus["kind"], says: string): JobStatus => ({
  kind,
  says,
  done: kind === "succeeded" ? 1 : 0,
  total: 1,
});

/** It is asked only after the write, so another value in the annotation is a later request, such as a Receiver's. */
export const fluxFetch: Judge = {
  name: "flux-fetch",
  read(source, { token }) {
    const name = formatFluxName(fluxNameOf(source));
    const handled = textAt(source, "status", "lastHandledReconcileAt");
    const latest = textAt(source, "metadata", "annotations", requestedAtAnnotation);
    const isHandled = handled !== "" && (handled === token || handled === latest);
    const ready = conditionOf(source, "Ready");
    if (isHandled && textAt(ready, "status") === "False")
      return status("failed", `Flux could not fetch ${name}: ${safeLine(textAt(ready, "message"))}`);
    if (!isHandled || !isTrue(source, "Ready")) return status("running", `Flux has not fetched ${name} yet.`);
    const revision = safeLine(shortRevision(textAt(source, "status", "artifact", "revision")));
    return status("succeeded", `Flux has fetched ${revision}.`);
  },
};

export const isOutOfRetries = (release: JsonObject): boolean =>
  isTrue(release, "Stalled") && textAt(conditionOf(release, "Stalled"), "reason") === "RetriesExceeded";

/** Ready is False for these too, but the controller has attempted nothing and comes back by itself. */
export function isWaiting(ready: Json | undefined): boolean {
  const reason = textAt(ready, "reason");
  if (reason === "ArtifactFailed") return /retrying in/i.test(textAt(ready, "message"));
  return ["DependencyNotReady", "SourceNotReady", "HealthCheckCanceled"].includes(reason);
}

/** A Helm action has failed, and the release has retries left. */
export const isRetrying = (app: JsonObject): boolean =>
  app.kind === "HelmRelease" &&
  isTrue(app, "Reconciling") &&
  !isTrue(app, "Stalled") &&
  /^(Install|Upgrade|Test|Rollback|Uninstall)(Failed|Succeeded)$/.test(textAt(conditionOf(app, "Ready"), "reason"));

/**
 * A stalled release takes the token without a new attempt if the reset is missing, or came while it waited for a dependency.
 * An attempt renews Ready, and so does that wait. Kubernetes keeps whole seconds.
 */
function hasOldError(app: JsonObject, token: string): boolean {
  if (app.kind !== "HelmRelease" || !isTrue(app, "Stalled")) return false;
  const isOld = (time: string): boolean => Date.parse(time) + 1_000 <= Date.parse(token);
  const since = (type: string): string => textAt(conditionOf(app, type), "lastTransitionTime");
  if (isOld(since("Ready"))) return true;
  if (isOutOfRetries(app) && textAt(app, "status", "lastHandledResetAt") !== token) return true;
  const isWaitPossible = textAt(app, "spec", "dependsOn", 0, "name") !== "";
  return isWaitPossible && isOld(since("Released")) && isOld(textAt(app, "status", "history", 0, "lastDeployed"));
}

export const fluxSync: Judge = {
  name: "flux-sync",
  read(app, expected) {
    const token = textAt(expected, "token");
    if (textAt(app, "status", "lastHandledReconcileAt") !== token)
      return status("running", "Flux has not reported on this sync.");
    const { state, why, revision } = appRow(app);
    if (state === "in sync") return status("succeeded", `Flux has applied ${revision}.`);
    if (state !== "failing") return status("running", `Its state is “${state}”. ${why}`.trim());
    if (isWaiting(conditionOf(app, "Ready"))) return status("running", `Flux is waiting: ${why}`);
    if (isRetrying(app)) return status("running", `An attempt failed, and Flux tries again: ${why}`);
    return hasOldError(app, token)
      ? status("failed", `Flux reports no new attempt. Sync it again. Its error from before this sync: ${why}`)
      : status("failed", `The sync failed: ${why}`);
  },
};
