// Reads from the status of an Argo CD or Flux app whether it is in sync, and why not.

import { isJsonObject } from "../../core/json/json.ts";
import { at, atDynamicPath, type Kube, type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";
import { type AppRow, appKinds } from "../../core/kube/gitops-app.ts";
import type { ArgoRevisions, GitOpsApp } from "../../core/kube/gitops-shapes.ts";
import type { Kind } from "../../core/kube/kube.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { findCondition } from "../find-condition.ts";

export const isArgo = (app: Kube<GitOpsApp>): boolean => textAt(app, "kind") === "Application";

export function appTitle(app: Kube<GitOpsApp>): string {
  const [kind, name] = [textAt(app, "kind"), textAt(app, "metadata", "name")];
  if (kind === "ApplicationSet") return `${kind} ${name}`;
  return `${isArgo(app) ? "Argo CD application" : `Flux ${kind}`} ${name}`;
}

/** The field that suspends the app, and its value while it does. */
export function suspension(app: Kube<GitOpsApp>): { readonly field: readonly string[]; readonly during: boolean } {
  return isArgo(app)
    ? { field: ["spec", "syncPolicy", "automated", "enabled"], during: false }
    : { field: ["spec", "suspend"], during: true };
}

/** Whether it is the kind of an app or of an ApplicationSet. */
export const isSuspendable = ({ group, resource }: Pick<Kind, "group" | "resource">): boolean =>
  [...Object.values(appKinds), { group: appKinds.argo.group, resource: "applicationsets" }].some(
    (kind) => kind.group === group && kind.resource === resource,
  );

export const lastingSuspensionText = (name: string): string =>
  `Nothing is deployed to ${name} until the bot sees that its source is fixed, or somebody types unsuspend.`;

export function isSuspended(app: Kube<GitOpsApp>): boolean {
  const { field, during } = suspension(app);
  return atDynamicPath(app, ...field) === during;
}

export const syncsByItself = (app: Kube<GitOpsApp>): boolean =>
  !isSuspended(app) && (!isArgo(app) || isJsonObject(at(app, "spec", "syncPolicy", "automated")));

export const healsItself = (app: Kube<GitOpsApp>): boolean =>
  syncsByItself(app) && at(app, "spec", "syncPolicy", "automated", "selfHeal") === true;

export const isSyncing = (app: Kube<GitOpsApp>): boolean =>
  isJsonObject(app.operation) || ["Running", "Terminating"].includes(textAt(app, "status", "operationState", "phase"));

export const shortRevision = (revision: string): string => revision.replace(/\b([0-9a-f]{7})[0-9a-f]{33,}/g, "$1");

/** A repository's address may hold a token, and controllers repeat the address in their errors. */
export const safeLine = (text: string): string =>
  oneLine(text.replace(/:\/\/[^\s/]*@/g, "://").replace(/\?\S+/g, ""), 200);

export const fluxRow = (app: Kube<GitOpsApp>): AppRow => toRow(app, fluxState(app));

export function toRow(app: Kube<GitOpsApp>, [state, why]: State): AppRow {
  const revision =
    textAt(app, "status", "sync", "revision") ||
    listAt(app, "status", "sync", "revisions").join(", ") ||
    textAt(app, "status", "lastAppliedRevision") ||
    textAt(app, "status", "history", 0, "chartVersion");
  return {
    namespace: textAt(app, "metadata", "namespace"),
    name: textAt(app, "metadata", "name"),
    // A suspended Flux object keeps its old Ready condition.
    state: isSuspended(app) ? "suspended" : state,
    why: safeLine(why),
    revision: safeLine(shortRevision(revision)),
  };
}

export type State = readonly [AppRow["state"], string];

function fluxState(app: Kube<GitOpsApp>): State {
  const ready = findCondition(app, "Ready");
  // helm-controller begins with the names of the release and the chart, which leave no room for the cause.
  const error = textAt(ready, "message").replace(/ for release \S+ with chart \S+:/, ":");
  if (textAt(ready, "status") === "False") return ["failing", error];
  const reconciling = findCondition(app, "Reconciling");
  if (textAt(reconciling, "status") === "True") return ["syncing", textAt(reconciling, "message")];
  const isCurrent = at(app, "status", "observedGeneration") === at(app, "metadata", "generation");
  return isCurrent && textAt(ready, "status") === "True"
    ? ["in sync", ""]
    : ["unknown", "Flux has not handled its latest change."];
}

/** Formats it as `--to` takes it: one revision for each source, separated by commas. */
export const formatRevision = (holder: KubeValue<ArgoRevisions> | undefined): string =>
  listAt(holder, "revisions").join(",") || textAt(holder, "revision");
