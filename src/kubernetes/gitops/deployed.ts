// Lists the objects and namespaces that a GitOps app deploys, directly and through its child apps.

import { canonicalJson } from "../../core/json/digest.ts";
import { type JsonObject, mapAt, textAt } from "../../core/json/json.ts";
import { appKinds, type Deployed } from "../../core/kube/gitops-app.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { inventory, isAppSet, isRemote, kindWord } from "./inventory.ts";

/** With more objects the policy is asked about their namespaces instead. */
const maxObjects = 100;

/** With `anything`, the list of objects is not enough, because the revision may bring others. */
export function deployedBy(app: JsonObject, reach: "listed" | "anything" = "listed"): readonly Deployed[] {
  const objects = inventory(app);
  if (reach === "listed" && !isRemote(app) && objects.length > 0 && objects.length <= maxObjects) return objects;
  const destination =
    textAt(app, "spec", "destination", "namespace") ||
    textAt(app, "spec", "targetNamespace") ||
    (app.kind === "HelmRelease" ? textAt(app, "metadata", "namespace") : "");
  const namespaces = new Set(objects.map(({ namespace }) => namespace));
  if (destination !== "" || namespaces.size === 0) namespaces.add(destination || null);
  return [...namespaces].map((namespace) => ({
    namespace,
    kind: "",
    name: "",
    ...(isRemote(app) ? { isRemote: true } : {}),
  }));
}

export interface ChildName {
  readonly group: string;
  readonly kind: string;
  readonly namespace: string | null;
  readonly name: string;
}

const childKinds = [
  { group: appKinds.argo.group, kind: "Application" },
  { group: appKinds.argo.group, kind: "ApplicationSet" },
  { group: appKinds.kustomization.group, kind: "Kustomization" },
  { group: appKinds.helmRelease.group, kind: "HelmRelease" },
];

/** The listed objects that deploy further ones. */
export const childAppNames = (app: JsonObject): readonly ChildName[] =>
  inventory(app).flatMap(({ kind: word, namespace, name }) =>
    childKinds
      .filter(({ kind, group }) => kindWord(kind, group) === word)
      .map((kind) => ({ ...kind, namespace, name })),
  );

/** The apps below an app, at any depth. */
export interface Children {
  readonly apps: readonly JsonObject[];
  /** The names of the children that are missing, forbidden or in another cluster. They may deploy anywhere. */
  readonly unread: readonly string[];
}

const anywhere: Deployed = { namespace: null, kind: "", name: "", isRemote: true };

export function deployedThrough({ apps, unread }: Children): readonly Deployed[] {
  const all = [...apps.flatMap(childAppReach), ...(unread.length > 0 ? [anywhere] : [])];
  return [...new Map(all.map((item) => [canonicalJson({ ...item }), item])).values()];
}

/** The parent's sync may change the child's source, so whole namespaces count. A ClusterRole does not stand for the whole cluster. */
function childAppReach(app: JsonObject): readonly Deployed[] {
  if (isAppSet(app)) return appSetReach(app);
  const namespaces = deployedBy(app, "anything");
  const unscoped = inventory(app).filter(({ namespace }) => namespace === null);
  if (isRemote(app) || unscoped.length === 0 || unscoped.length > maxObjects) return namespaces;
  return [...namespaces.filter(({ namespace }) => namespace !== null), ...unscoped];
}

/** Covers the apps that the set has yet to generate. A generator or a patch may override the template. */
function appSetReach(set: JsonObject): readonly Deployed[] {
  const { template, templatePatch, generators = [] } = mapAt(set, "spec");
  if (templatePatch !== undefined || /"destination":\{"/.test(JSON.stringify(generators))) return [anywhere];
  const destination = mapAt(template, "spec", "destination");
  const isTemplated = textAt(destination, "namespace").includes("{{");
  return deployedBy({
    kind: "Application",
    spec: { destination: isTemplated ? { ...destination, namespace: "" } : destination },
  });
}

const formatNamespaces = (deployed: readonly Deployed[]): string =>
  [...new Set(deployed.map(({ namespace }) => namespace ?? "the whole cluster"))].sort().join(", ");

export const formatAppDestination = (app: JsonObject): string =>
  `${formatNamespaces(deployedBy(app))}${isRemote(app) ? " (in another cluster)" : ""}`;

/** Empty for an app without children. */
export function formatChildren({ apps, unread }: Children): string {
  const reach = deployedThrough({ apps, unread: [] });
  const more = unread.length > 1 ? ` and ${unread.length - 1} more` : "";
  const remote = reach.some((item) => item.isRemote) ? " (also in other clusters)" : "";
  return [
    ...(reach.length === 0 ? [] : [`The apps below it deploy to ${oneLine(formatNamespaces(reach), 400)}${remote}.`]),
    ...(unread.length === 0 ? [] : [`${unread[0]}${more} can't be read, so it counts as deploying anywhere.`]),
  ].join(" ");
}
