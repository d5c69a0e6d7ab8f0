// Chooses the command that rolls a workload back through its owner (Rollout, Helm, Argo CD), or says why none does.

import { canonicalJson } from "../../core/json/digest.ts";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { fullName, type Locator } from "../../core/kube/kube.ts";
import { appTitle, healsItself, isArgo, syncsByItself } from "./app.ts";
import { helmReleaseOf, templateWrittenAt } from "./claimed-owners.ts";
import { argoManager } from "./reverts.ts";

export interface RollbackRoute {
  /** null: the workload itself is rolled back. */
  readonly command: string | null;
  readonly because: string;
}

const directRollback = (because: string): RollbackRoute => ({ command: null, because });

export function rolloutRollbackRoute(rollout: JsonObject, ref: Locator, to: string | undefined): RollbackRoute {
  const { stableRS, currentPodHash, abort } = mapAt(rollout, "status");
  if (to === undefined && stableRS !== undefined && stableRS !== currentPodHash && abort !== true)
    return { command: `abort ${fullName(ref)}`, because: `${ref.name} is a Rollout in the middle of an update.` };
  return {
    command: `undo ${fullName(ref)}${to === undefined ? "" : ` --to ${to}`}`,
    because: `${ref.name} is a Rollout.`,
  };
}

export function helmRollbackRoute(workload: JsonObject, ref: Locator): RollbackRoute | null {
  const release = helmReleaseOf(workload);
  if (release === null) return null;
  // After a manual change, the release's previous revision is one step too far back.
  if (templateWrittenAt(workload, "helm") === null) return directRollback("Its last change did not come from Helm.");
  return {
    command: `helm rollback ${release.name} -n ${release.namespace} --cluster ${ref.cluster}`,
    because: `Helm release ${release.name} owns ${ref.name}.`,
  };
}

export function appRollbackRoute(workload: JsonObject, app: JsonObject, appRef: Locator): RollbackRoute {
  const title = appTitle(app);
  if (!isArgo(app)) return directRollback(`${title} can only go back by a change in its source.`);
  if (syncsByItself(app) && !healsItself(app))
    return directRollback(`${title} leaves that in place until the next commit.`);
  const [last, earlier] = listAt(app, "status", "history").toReversed();
  const writtenAt = templateWrittenAt(workload, argoManager);
  if (writtenAt === null || writtenAt < textAt(last, "deployStartedAt") || writtenAt > textAt(last, "deployedAt"))
    return directRollback(`Its last change did not come from the last sync of ${title}.`);
  const revision = textAt(earlier, "revision");
  const settings = (entry: Json | undefined) => canonicalJson({ ...mapAt(entry, "source"), targetRevision: "" });
  if (
    !/^\w[\w.+:-]*$/.test(revision) ||
    revision === textAt(last, "revision") ||
    settings(earlier) !== settings(app.spec)
  )
    return directRollback(`${title} has no previous revision with the same settings.`);
  return {
    command: `sync ${fullName(appRef)} --to ${revision}${syncsByItself(app) ? " for 1h" : ""}`,
    because: `${title} owns ${textAt(workload, "metadata", "name")}.`,
  };
}
