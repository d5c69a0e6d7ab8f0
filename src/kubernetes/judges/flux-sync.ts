// Checks whether Flux has finished the sync that carries the plan's token.

import { type Json, type JsonObject, textAt } from "../../core/json/json.ts";
import { findCondition, isTrue } from "../find-condition.ts";
import { fluxRow } from "../gitops/app.ts";
import { status } from "./flux.ts";
import type { Judge } from "./judge.ts";

export const isOutOfRetries = (release: JsonObject): boolean =>
  isTrue(release, "Stalled") && textAt(findCondition(release, "Stalled"), "reason") === "RetriesExceeded";

/** Ready is also False for these reasons, but the controller has attempted nothing and will retry by itself. */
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
  /^(Install|Upgrade|Test|Rollback|Uninstall)(Failed|Succeeded)$/.test(textAt(findCondition(app, "Ready"), "reason"));

/**
 * A stalled release takes the token without a new attempt if the reset is missing, or came while it waited for a dependency.
 * An attempt renews Ready, and so does that wait. Kubernetes keeps whole seconds.
 */
function hasOldError(app: JsonObject, token: string): boolean {
  if (app.kind !== "HelmRelease" || !isTrue(app, "Stalled")) return false;
  const isOld = (time: string): boolean => Date.parse(time) + 1_000 <= Date.parse(token);
  const since = (type: string): string => textAt(findCondition(app, type), "lastTransitionTime");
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
    const { state, why, revision } = fluxRow(app);
    if (state === "in sync") return status("succeeded", `Flux has applied ${revision}.`);
    if (state !== "failing") return status("running", `Its state is “${state}”. ${why}`.trim());
    if (isWaiting(findCondition(app, "Ready"))) return status("running", `Flux is waiting: ${why}`);
    if (isRetrying(app)) return status("running", `An attempt failed, and Flux tries again: ${why}`);
    return hasOldError(app, token)
      ? status("failed", `Flux reports no new attempt. Sync it again. Its error from before this sync: ${why}`)
      : status("failed", `The sync failed: ${why}`);
  },
};
