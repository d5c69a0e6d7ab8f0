// Checks whether Argo CD has finished the sync that carries the plan's token.

import { type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { safeLine } from "../gitops/app.ts";
import { isBlockedByWindow } from "../gitops/operation.ts";
import { status } from "./flux.ts";
import type { Judge } from "./judge.ts";

/** The controller takes the first pass of any sync for an automatic one. So it also reports a block where manual syncs are allowed. */
export const blockedWithinMs = 2 * minuteMs;

/** Right after a sync the health may still be that of the release before, and an autoscaler is degraded until it has metrics. */
export const degradedWithinMs = 30_000;

export const argoSync: Judge = {
  name: "argo-cd-sync",
  read(app, { token }) {
    const state = mapAt(app, "status", "operationState");
    if (!listAt(state, "operation", "info").some((item) => textAt(item, "value") === token))
      return status("running", "Argo CD has not reported on this sync.");
    const detail = safeLine(textAt(state, "message"));
    if (state.phase === "Failed" || state.phase === "Error") return status("failed", `The sync failed: ${detail}`);
    if (state.phase === "Running" && isBlockedByWindow(state))
      return { ...status("running", `${detail}.`), waitLimit: { ms: blockedWithinMs, message: `${detail}.` } };
    if (state.phase !== "Succeeded") return status("running", `Argo CD is syncing. ${detail}`.trim());
    // Until Argo CD compares again, the health is that of the revision before.
    const isFresh = Date.parse(textAt(app, "status", "reconciledAt")) >= Date.parse(textAt(state, "finishedAt"));
    const health = (isFresh && textAt(app, "status", "health", "status")) || "not known yet";
    if (health === "Degraded") {
      const message = `Argo CD has synced it, but its health is Degraded.${formatDegraded(app)}`;
      return { ...status("running", message), waitLimit: { ms: degradedWithinMs, message, fails: true } };
    }
    return health === "Healthy"
      ? status("succeeded", "Argo CD has synced it, and reports it healthy.")
      : status("running", `Argo CD has synced it. Its health is ${health}.`);
  },
};

/** Argo CD 3 keeps the health of each object out of the status by default. */
function formatDegraded(app: JsonObject): string {
  const item = listAt(app, "status", "resources").find((item) => textAt(item, "health", "status") === "Degraded");
  if (item === undefined) return "";
  return ` ${safeLine(`${textAt(item, "kind")} ${textAt(item, "name")}: ${textAt(item, "health", "message")}`)}`;
}
