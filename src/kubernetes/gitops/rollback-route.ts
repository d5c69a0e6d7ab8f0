// Chooses the command that rolls a workload back through its owner (Rollout, Helm, Argo CD), or says why none does.

import { canonicalJson } from "../../core/json/digest.ts";
import type { Json, JsonObject } from "../../core/json/json.ts";
import { at, type Kube, type KubeValue, listAt, mapAt, textAt } from "../../core/kube/fields.ts";
import type { ArgoApp, ArgoHistoryEntry } from "../../core/kube/gitops-shapes.ts";
import { fieldManager, fullName, type Locator } from "../../core/kube/kube.ts";
import type { ArgoRollout } from "../../core/kube/shapes.ts";
import { appTitle, formatRevision, healsItself, isArgo, syncsByItself } from "./app.ts";
import { argoSources } from "./argo-history.ts";
import { claimedHelmRelease } from "./claimed-owners.ts";
import { argoManager } from "./reverts.ts";

export interface RollbackRoute {
  /** null: the workload itself is rolled back. */
  readonly command: string | null;
  readonly because: string;
  /** The owner would revert a rollback of the workload itself. */
  readonly isOnlyWay?: boolean;
}

const directRollback = (because: string): RollbackRoute => ({ command: null, because });

export function rolloutRollbackRoute(rollout: Kube<ArgoRollout>, ref: Locator, to: string | undefined): RollbackRoute {
  const { stableRS, currentPodHash, abort } = mapAt(rollout, "status");
  if (to === undefined && stableRS !== undefined && stableRS !== currentPodHash && abort !== true)
    return { command: `abort ${fullName(ref)}`, because: `${ref.name} is a Rollout in the middle of an update.` };
  return {
    command: `undo ${fullName(ref)}${to === undefined ? "" : ` --to ${to}`}`,
    because: `${ref.name} is a Rollout.`,
  };
}

export function helmRollbackRoute(workload: JsonObject, ref: Locator): RollbackRoute | null {
  const release = claimedHelmRelease(workload);
  if (release === null) return null;
  // After a manual change, the release's previous revision is one step too far back.
  if (templateWrittenAt(workload, "helm") === null) return directRollback("Its last change did not come from Helm.");
  return {
    command: `helm rollback ${release.name} -n ${release.namespace} --cluster ${ref.cluster}`,
    because: `Helm release ${release.name} owns ${ref.name}.`,
  };
}

export function appRollbackRoute(workload: JsonObject, app: Kube<ArgoApp>, appRef: Locator): RollbackRoute {
  const title = appTitle(app);
  if (!isArgo(app)) return directRollback(`${title} can only go back by a change in its source.`);
  if (syncsByItself(app) && !healsItself(app))
    return directRollback(`${title} leaves that in place until the next commit.`);
  const writtenAt = templateWrittenAt(workload, argoManager);
  const history = listAt(app, "status", "history");
  const last = unfinishedSync(app, writtenAt) ?? history.at(-1);
  const [from, to] = [textAt(last, "deployStartedAt"), textAt(last, "deployedAt")];
  if (writtenAt === null || writtenAt < from || writtenAt > to)
    return directRollback(`Its last change did not come from the last sync of ${title}.`);
  const earlier = history.at(last === history.at(-1) ? -2 : -1);
  const revision = formatRevision(earlier);
  const settings = (holder: Json | undefined) =>
    canonicalJson(argoSources(holder).map((source) => ({ ...source, targetRevision: "" })));
  if (!/^\w[\w.+:,-]*$/.test(revision) || revision === formatRevision(last) || settings(earlier) !== settings(app.spec))
    return directRollback(`${title} has no previous revision with the same settings.`);
  return {
    command: `sync ${fullName(appRef)} --to ${revision}`,
    because: `${title} owns ${textAt(workload, "metadata", "name")}.`,
    isOnlyWay: healsItself(app),
  };
}

/** A sync that is stuck, has failed or was terminated leaves no history. This is its entry, if it wrote the workload. */
function unfinishedSync(app: Kube<ArgoApp>, writtenAt: string | null): Kube<ArgoHistoryEntry> | null {
  const state = mapAt(app, "status", "operationState");
  const startedAt = textAt(state, "startedAt");
  if (writtenAt === null || startedAt === "" || state.phase === "Succeeded" || writtenAt < startedAt) return null;
  const revision = formatRevision(state.syncResult) || formatRevision(mapAt(state, "operation", "sync"));
  return { revision, deployStartedAt: startedAt, deployedAt: writtenAt };
}

/** Times are whole seconds, so another write in the same second does not count. */
export function isTemplateFromBot(workload: JsonObject): boolean {
  const entries = listAt(workload, "metadata", "managedFields").filter((entry) => ownsTemplate(mapAt(entry).fieldsV1));
  const own = entries.find((entry) => textAt(entry, "manager") === fieldManager);
  return own !== undefined && entries.every((entry) => textAt(entry, "time") <= textAt(own, "time"));
}

/** When the manager last wrote the object; null if another manager of the pod template has written since. */
function templateWrittenAt(object: JsonObject, manager: string): string | null {
  const entries = listAt(object, "metadata", "managedFields").filter((entry) => ownsTemplate(mapAt(entry).fieldsV1));
  const latest =
    entries
      .map((entry) => textAt(entry, "time"))
      .sort()
      .at(-1) ?? null;
  return entries.every((entry) => textAt(entry, "manager") === manager || textAt(entry, "time") !== latest)
    ? latest
    : null;
}

const ownsTemplate = (fields: KubeValue<{ "f:spec": { "f:template": object } }> | undefined): boolean =>
  at(fields, "f:spec", "f:template") !== undefined;
