// Holds what the verbs that change a GitOps app share: the parameter, RBAC rules, patch and suspension.

import { mergePatch, patchChange } from "../../../changes/drafts/change.ts";
import { examplePart } from "../../../core/hint.ts";
import { type Json, type JsonObject, mapAt } from "../../../core/json/json.ts";
import { appKinds, appResources } from "../../../core/kube/gitops-app.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import type { Invocation } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { dayMs } from "../../../core/time/duration.ts";
import type { AccessRule } from "../../../core/verbs/action.ts";
import { target } from "../../../core/verbs/params.ts";
import { readDuration } from "../../../core/verbs/read-args.ts";
import { appTitle, isArgo } from "../../../kubernetes/gitops/app.ts";
import { formatOutOfSync } from "../../../kubernetes/gitops/app-row.ts";
import { isApplicationSet } from "../../../kubernetes/gitops/argo-owners.ts";
import {
  type Children,
  deployedBy,
  deployedThrough,
  destinationKey,
  formatAppDestination,
  formatChildren,
} from "../../../kubernetes/gitops/deployed.ts";
import { readChildren } from "../../../kubernetes/live/child-apps.ts";
import { checkRightsAtDestination, mappedCluster } from "../../../kubernetes/live/destinations.ts";
import { type Live, readLive } from "../../../kubernetes/live/live.ts";
import { readSourceText } from "../../../kubernetes/live/owners.ts";

export const appParam = target({
  kinds: appResources,
  scope: "object",
  summary: "the Application, Kustomization or HelmRelease",
});

const applicationSetKind = { group: appKinds.argo.group, resource: "applicationsets" };

export const suspendableParam = target({
  kinds: appResources,
  otherwise: [`${applicationSetKind.resource}.${applicationSetKind.group}`],
  scope: "object",
  summary: "the Application, ApplicationSet, Kustomization or HelmRelease",
});

export const suspendAccessRules: readonly AccessRule[] = [...Object.values(appKinds), applicationSetKind].map(
  (kind) => ({
    ...kind,
    verbs: ["get", "patch"],
  }),
);

export const appAccessRules = (...verbs: readonly string[]): readonly AccessRule[] =>
  Object.values(appKinds).map((kind) => ({ ...kind, verbs }));

const [minSuspensionMs, maxSuspensionMs] = [60_000, 7 * dayMs];

export function readSuspensionLength(text: string): number | Refusal {
  const ms = readDuration(text);
  if (isRefusal(ms) || (ms >= minSuspensionMs && ms <= maxSuspensionMs)) return ms;
  return refuse("over-limit", `A suspension lasts from 1m to 7d, not ${text}.`, examplePart("suspend APP for 1h"));
}

export interface App extends Live {
  readonly children: Children;
  /** The source of a Flux app, whose repository and branch are in another object. Null for Argo CD. */
  readonly source: string | null;
  /** The cluster that the configuration maps its destination to, if it is not `in-cluster`. */
  readonly mappedTo: string | null;
}

export async function readApp(clusters: Clusters, ref: ObjectRef): Promise<App | Refusal> {
  const live = await readLive(clusters, ref);
  if (isRefusal(live)) return live;
  const lacking = await checkRightsAtDestination(clusters, live);
  if (lacking !== null) return lacking;
  const [children, source] = await Promise.all([
    readChildren(clusters, live),
    isArgo(live.object) || isApplicationSet(live.object) ? null : readSourceText(clusters, live),
  ]);
  return { ...live, children, source, mappedTo: mappedCluster(clusters, ref.cluster, live.object)?.info.name ?? null };
}

export function appPatch(app: App, body: JsonObject, reach: "listed" | "anything" = "listed"): ObjectChange {
  const deploys = deployedBy(app.object, reach, app.children.destinations);
  const change = patchChange(app, body);
  const call = { ...change.call, contentType: mergePatch };
  return { ...change, call, deploys: [...deploys, ...deployedThrough(app.children)] };
}

/** The automatic sync setting is left out: suspending or resuming it does not change what a single sync deploys. */
const argoSyncFields = [
  "project",
  "source",
  "sources",
  "sourceHydrator",
  "destination",
  "ignoreDifferences",
  "syncPolicy.managedNamespaceMetadata",
].map((field) => `spec.${field}`);

/** Binds the approval to what the app deploys and where, as of the time of the request. */
export function boundToSource(
  change: ObjectChange,
  { object, source }: App,
  starts: "sync" | "automatic sync",
): ObjectChange {
  const fields = isArgo(object) && starts === "sync" ? argoSyncFields : ["spec"];
  return { ...change, bound: { fields, ...(source === null ? {} : { facts: { source } }) } };
}

export const fieldPatch = (path: readonly string[], value: Json): JsonObject =>
  mapAt(path.reduceRight<Json>((inner, key) => ({ [key]: inner }), value));

/** `apply` can make the same change to an app, or in a cluster that it deploys to, so its policy rules apply too. */
export function equivalentApplies({ ref, children }: App): readonly Invocation[] {
  const mapped = [...(children.destinations?.values() ?? [])].map(({ cluster }) => cluster);
  return [...new Set([ref.cluster, ...mapped])].map((cluster) => ({ verb: "apply", args: { cluster } }));
}

export const formatApp = ({ object, ref }: Live): string => `${appTitle(object)} on ${ref.cluster}`;

export const deploysNote = ({ object, children }: App): string =>
  `It deploys to ${formatAppDestination(object, children.destinations)}. ${formatChildren(children)}`.trim();

/** The title names only the hub, so the card says which cluster changes. */
export function destinationLines({ object, children: { destinations }, mappedTo }: App): readonly string[] {
  if (mappedTo === null) return [];
  return destinations?.has(destinationKey(object))
    ? [`It deploys to ${oneLine(formatAppDestination(object, destinations), 400)}.`]
    : [`The bot found none of its objects in ${mappedTo}, so the rules of all clusters apply.`];
}

/** Returns no lines for Flux, which does not say what differs. */
export function outOfSyncLines({ object }: Live): readonly string[] {
  const differing = isArgo(object) ? formatOutOfSync(object, 8) : "";
  return differing === "" ? [] : [`Out of sync now: ${oneLine(differing, 600)}.`];
}
