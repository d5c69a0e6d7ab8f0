// Reads from a custom resource what it serves (a workload that it scales, a route's services, a Secret) and what it relies on.

import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { listRouteBackends, ofDestination } from "../../kubernetes/relations/route-backends.ts";
import { nameOf, type ObjectName } from "../object-names.ts";

export const gatewayGroup = "gateway.networking.k8s.io";

const isVirtualService = (object: KubeObject): boolean =>
  object.kind === "VirtualService" && textAt(object, "apiVersion").startsWith("networking.istio.io/");

export const isRoute = (object: KubeObject): boolean =>
  isVirtualService(object) ||
  (textAt(object, "apiVersion").startsWith(`${gatewayGroup}/`) && textAt(object, "kind").endsWith("Route"));

/** Validates a name, because the object's author chooses it and it becomes part of a request's path. */
export const isValidObjectName = (name: string): boolean => /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/.test(name);

function resolveReference(
  referrer: KubeObject,
  reference: Json | undefined,
  defaultKind: string,
): readonly ObjectName[] {
  const kind = textAt(reference, "kind") || defaultKind;
  const namespace =
    kind.startsWith("Cluster") && kind !== "Cluster"
      ? ""
      : textAt(reference, "namespace") || nameOf(referrer).namespace;
  const name = textAt(reference, "name");
  return kind !== "" && isValidObjectName(name) && (namespace === "" || isValidObjectName(namespace))
    ? [{ kind, namespace, name }]
    : [];
}

/** Returns the workloads that the resource scales, resizes or releases. */
export const controlledWorkloads = (object: KubeObject): readonly ObjectName[] => [
  ...resolveReference(object, at(object, "spec", "scaleTargetRef"), "Deployment"),
  ...["targetRef", "workloadRef"].flatMap((field) => resolveReference(object, at(object, "spec", field), "")),
  ...listAt(object, "spec", "targetRefs").flatMap((reference) => resolveReference(object, reference, "")),
];

export interface BackendRef extends ObjectName {
  readonly port: Json | undefined;
  /** Istio's subset, or "" for none. */
  readonly subset: string;
}

/** Returns the Service that a DestinationRule is for, unless its host is outside the cluster. */
export function serviceOfRule(rule: KubeObject): readonly ObjectName[] {
  const { name, namespace } = ofDestination(rule, rule.spec);
  return resolveReference(rule, { name, namespace }, "Service");
}

/** Only those that answer requests. */
export function routeBackendRefs(route: KubeObject): readonly BackendRef[] {
  return listRouteBackends(route)
    .filter(({ answers, group }) => answers && group === "")
    .flatMap(({ kind, namespace, name, port, subset }) =>
      resolveReference(route, { kind, namespace, name }, "Service").map((service) => ({ ...service, port, subset })),
    );
}

/** Returns the objects that its failure affects, other than those that it owns. */
export function servedObjects(object: KubeObject): readonly ObjectName[] {
  if (isRoute(object)) return routeBackendRefs(object).map(({ kind, namespace, name }) => ({ kind, namespace, name }));
  const secretRef = (name: string) => resolveReference(object, { name }, "Secret");
  if (object.kind === "Certificate") return secretRef(textAt(object, "spec", "secretName"));
  if (object.kind === "ExternalSecret")
    return secretRef(textAt(object, "spec", "target", "name") || nameOf(object).name);
  if (object.kind === "SealedSecret") return secretRef(nameOf(object).name);
  if (object.kind === "Application")
    return listAt(object, "status", "resources").flatMap((reference) => resolveReference(object, reference, ""));
  return controlledWorkloads(object);
}

/** The kind that a reference means if it names none. */
const defaultKinds: Readonly<Record<string, string>> = {
  parentRefs: "Gateway",
  issuerRef: "Issuer",
  secretStoreRef: "SecretStore",
  authenticationRef: "TriggerAuthentication",
};
const targetFields = ["scaleTargetRef", "targetRef", "targetRefs", "workloadRef", "backendRefs"];
const maxDepth = 4;

/**
 * Returns the objects that its spec refers to by `…Ref`, `…Refs` or `dependsOn`, such as a Gateway, an issuer, a store
 * or a source.
 */
export function dependenciesOf(object: KubeObject): readonly ObjectName[] {
  const walk = (value: Json, depth: number): readonly ObjectName[] => {
    if (Array.isArray(value)) return value.flatMap((entry) => walk(entry, depth));
    if (!isJsonObject(value) || depth > maxDepth) return [];
    return Object.entries(value).flatMap(([key, inner]) => {
      if (targetFields.includes(key)) return [];
      if (!/Refs?$|^dependsOn$/.test(key)) return walk(inner, depth + 1);
      const kind = key === "dependsOn" ? nameOf(object).kind : (defaultKinds[key] ?? "");
      return (Array.isArray(inner) ? inner : [inner]).flatMap((reference) => resolveReference(object, reference, kind));
    });
  };
  return walk(mapAt(object, "spec"), 1);
}

/** Returns the Flux objects and the Argo CD app that claim to deploy it. An app's namespace is "" if unknown. */
export function deployingApps(object: KubeObject): readonly ObjectName[] {
  const label = (key: string): string => textAt(object, "metadata", "labels", key);
  const fluxApp = (kind: string, group: string): ObjectName => ({
    kind,
    namespace: label(`${group}.toolkit.fluxcd.io/namespace`),
    name: label(`${group}.toolkit.fluxcd.io/name`),
  });
  const tracked = textAt(object, "metadata", "annotations", "argocd.argoproj.io/tracking-id").split(":")[0];
  const app = (tracked || label("argocd.argoproj.io/instance") || label("app.kubernetes.io/instance")).split("_");
  return [
    fluxApp("Kustomization", "kustomize"),
    fluxApp("HelmRelease", "helm"),
    { kind: "Application", namespace: app.at(-2) ?? "", name: app.at(-1) ?? "" },
  ].filter(({ namespace, name }) => isValidObjectName(name) && (namespace === "" || isValidObjectName(namespace)));
}
