// Reads from the status of an Argo CD or Flux app whether it has synced a commit.

import { isDeepStrictEqual } from "node:util";
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { findCondition } from "../../../kubernetes/find-condition.ts";
import { formatRevision, isSyncing, safeLine } from "../../../kubernetes/gitops/app.ts";
import { appRow } from "../../../kubernetes/gitops/app-row.ts";
import { argoSources } from "../../../kubernetes/gitops/argo-history.ts";
import { toGitRevision } from "../../../kubernetes/gitops/artifact-generator.ts";
import { carriesToken } from "../../../kubernetes/gitops/stop-operation.ts";
import { isRetrying, isWaiting } from "../../../kubernetes/judges/flux-sync.ts";

export interface AppState {
  /** `behind`: it does not have the commit, and no sync runs. */
  readonly kind: "synced" | "syncing" | "behind" | "failed";
  /** The controller's message. */
  readonly why: string;
}

/** Whether a revision of the repository is the commit, or comes after it. */
export type ContainsCommit = (revision: string) => Promise<boolean>;

interface ArgoFacts {
  /** For each source, whether it follows the commit's branch. None does where the commit changed the Application itself. */
  readonly follows: readonly boolean[];
  readonly contains: ContainsCommit;
  readonly token: string;
}

export async function argoState(app: JsonObject, { follows, contains, token }: ArgoFacts): Promise<AppState> {
  const hasCommit = async (holder: Json | undefined): Promise<boolean> => {
    if (!follows.includes(true)) return isDeepStrictEqual(argoSources(holder), argoSources(app.spec));
    const revisions = formatRevision(holder).split(",");
    for (const [index, followsBranch] of follows.entries())
      if (followsBranch && !(await contains(revisions[index] ?? ""))) return false;
    return true;
  };
  const last = mapAt(app, "status", "operationState");
  const why = safeLine(textAt(last, "message"));
  if (isSyncing(app)) return { kind: "syncing", why };
  const isOwn = carriesToken(last.operation, token);
  const isFailed = last.phase === "Failed" || last.phase === "Error";
  if (isFailed && (isOwn || (await hasCommit(last.syncResult)) || (await hasCommit(at(last, "operation", "sync")))))
    return { kind: "failed", why: formatFailedHook(last) ?? why };
  // An app stays out of sync while it has objects to prune. Its history has only the full syncs that succeeded.
  const compared = mapAt(app, "status", "sync");
  const isSynced =
    (isOwn && last.phase === "Succeeded") ||
    (await hasCommit(listAt(app, "status", "history").at(-1))) ||
    (compared.status === "Synced" && (!follows.includes(true) || (await hasCommit(compared))));
  return isSynced ? { kind: "synced", why: "" } : { kind: "behind", why: findSyncBlocker(app) };
}

/** The operation's own message says only that a task has failed. */
function formatFailedHook(operation: JsonObject): string | null {
  const hook = listAt(operation, "syncResult", "resources").find(
    (resource) => textAt(resource, "hookType") !== "" && textAt(resource, "hookPhase") === "Failed",
  );
  if (hook === undefined) return null;
  const [type, kind, name, message] = ["hookType", "kind", "name", "message"].map((key) => textAt(hook, key));
  return safeLine(`Its ${type} hook ${kind} ${name} failed: ${message}`);
}

interface FluxFacts {
  /** Its GitRepository, if that follows the commit's branch. */
  readonly source: JsonObject | null;
  /** The commit changed the app's own spec, and its parent has applied that. */
  readonly isChanged: boolean;
  readonly contains: ContainsCommit;
}

export async function fluxState(app: JsonObject, { source, isChanged, contains }: FluxFacts): Promise<AppState> {
  const [status, ready] = [mapAt(app, "status"), findCondition(app, "Ready")];
  const readCommit = (key: string) => parseCommit(toGitRevision(app, textAt(status, key)));
  const attempted = readCommit("lastAttemptedRevision");
  const isCurrent =
    (at(ready, "observedGeneration") ?? status.observedGeneration) === at(app, "metadata", "generation");
  const hasTried = isChanged ? isCurrent : source !== null && (await contains(attempted));
  const { state, why } = appRow(app);
  if (hasTried && state === "failing" && !isWaiting(ready) && !isRetrying(app)) return { kind: "failed", why };
  // A chart's version names its commit only with `reconcileStrategy: Revision`.
  const fetched = attempted || parseCommit(textAt(source, "status", "artifact", "revision"));
  const isSynced =
    app.kind === "Kustomization" && source !== null
      ? await contains(readCommit("lastAppliedRevision"))
      : state === "in sync" && (source === null || isChanged || (await contains(fetched)));
  if (isSynced) return { kind: "synced", why: "" };
  return { kind: state === "syncing" ? "syncing" : "behind", why: findSyncBlocker(app) };
}

/** Parses `main@sha1:COMMIT`, the older `main/COMMIT`, or a chart's `1.2.3+COMMIT.2`, whose commit has twelve digits. */
export const parseCommit = (revision: string): string =>
  /[:/]([0-9a-f]{40,64})$/.exec(revision)?.[1] ?? /\+([0-9a-f]{12})(?:\.\d+)?$/.exec(revision)?.[1] ?? "";

function findSyncBlocker(app: JsonObject): string {
  const { state, why } = appRow(app);
  return state === "suspended" ? "It is suspended." : state === "failing" ? why : "";
}
