// Reads the latest sync of an Argo CD or Flux app from its status.
import { at, type JsonObject, listAt, mapAt, textAt } from "../../../../core/json/json.ts";
import { formatRevision, isArgo, safeLine, shortRevision } from "../../../../kubernetes/gitops/app.ts";
import type { Sync } from "./release.ts";

/** Returns null if the app has never synced. */
export const parseAppSync = (app: JsonObject): Sync | null => (isArgo(app) ? argoSync(app) : fluxSync(app));

const abbreviate = (revision: string): string => safeLine(shortRevision(revision).replace(/sha(1|256):/, ""));

function argoSync(app: JsonObject): Sync | null {
  const operation = mapAt(app, "status", "operationState");
  const [phase, started] = [textAt(operation, "phase"), textAt(operation, "startedAt")];
  if (phase === "" || at(operation, "operation", "sync", "dryRun") === true) return null;
  const to = formatRevision(operation.syncResult) || formatRevision(mapAt(operation, "operation", "sync"));
  const history = listAt(app, "status", "history");
  const previous = history.at(textAt(history.at(-1), "deployStartedAt") === started ? -2 : -1);
  const from = formatRevision(previous);
  const state = phase === "Succeeded" ? "done" : phase === "Failed" || phase === "Error" ? "failed" : "running";
  const isPartial = listAt(operation, "operation", "sync", "resources").length > 0;
  return {
    // The revision may be a branch's name until the sync has resolved it.
    id: `${started} ${at(previous, "id") ?? ""}`,
    from: abbreviate(from),
    to: abbreviate(to),
    state,
    says: state === "failed" ? safeLine(textAt(operation, "message")) : "",
    startedAt: Date.parse(started) || 0,
    by: textAt(operation, "operation", "initiatedBy", "username"),
    isNews: state === "failed" || (!isPartial && to !== from),
  };
}

/** Flux reconciles every app for every commit of its repository, and tries a failed one again at each interval. */
function fluxSync({ kind, status }: JsonObject): Sync | null {
  const to = textAt(status, "lastAttemptedRevision");
  const ready = listAt(status, "conditions").find((condition) => textAt(condition, "type") === "Ready");
  if (to === "" || ready === undefined) return null;
  const isWaiting = textAt(ready, "status") === "Unknown" || textAt(ready, "reason") === "DependencyNotReady";
  const state = isWaiting ? "running" : textAt(ready, "status") === "True" ? "done" : "failed";
  const config = textAt(status, "lastAttemptedConfigDigest");
  const history = listAt(status, "history").map((entry) => ({
    revision: textAt(entry, "chartVersion") || textAt(entry, "metadata", "revision"),
    config: textAt(entry, "configDigest"),
    at: Date.parse(textAt(entry, "lastDeployed") || textAt(entry, "firstReconciled")),
  }));
  const isCurrent = (entry: (typeof history)[number]): boolean => entry.revision === to && entry.config === config;
  const applied = textAt(status, "lastAppliedRevision");
  const attempt = history.findLast(isCurrent);
  const isNewFailure = state === "failed" && to !== applied;
  return {
    id: `${to} ${config}`,
    from: abbreviate(
      applied !== "" && applied !== to ? applied : (history.find((entry) => !isCurrent(entry))?.revision ?? ""),
    ),
    to: abbreviate(to),
    state,
    says: state === "failed" ? safeLine(textAt(ready, "message")) : "",
    startedAt: attempt?.at || Date.parse(textAt(ready, "lastTransitionTime")) || 0,
    by: "",
    isNews: kind === "HelmRelease" ? attempt !== undefined : isNewFailure,
  };
}
