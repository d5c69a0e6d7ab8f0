// Reads which other objects a workload uses, and which workload a Service, a route or an owner reaches.

import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { appKinds } from "../../core/kube/gitops-app.ts";
import { type KubeObject, labelsOf, singularOf } from "../../core/kube/kube.ts";
import { rolloutHash } from "../../kubernetes/argo-rollout.ts";
import { serviceOfHost } from "../../kubernetes/routes.ts";
import { selectorMatches } from "../../kubernetes/selectors/matches.ts";
import type { ObjectName } from "./read-objects.ts";

/** By kind: the fields of a pod that refer to such an object, in variables, in volumes and for its images. */
const referringFields: Readonly<Record<string, readonly string[]>> = {
  configmap: ["configMap", "configMapRef", "configMapKeyRef"],
  secret: ["secret", "secretRef", "secretKeyRef", "nodePublishSecretRef", "imagePullSecrets", "azureFile"],
  persistentvolumeclaim: ["persistentVolumeClaim"],
};

/** A volume that no container mounts counts too. So do the claims of a StatefulSet's pods that it has scaled away. */
export function isUsed(workload: KubeObject, kind: string, name: string): boolean {
  const references = findFields(at(workload, "spec", "template", "spec"), referringFields[kind] ?? []).flat();
  if (references.some((one) => ["name", "secretName", "claimName"].some((key) => at(one, key) === name))) return true;
  const prefixes = listAt(workload, "spec", "volumeClaimTemplates").map(
    (template) => `${textAt(template, "metadata", "name")}-${textAt(workload, "metadata", "name")}`,
  );
  return kind === "persistentvolumeclaim" && prefixes.some((prefix) => isNumbered(name, prefix));
}

const isNumbered = (name: string, prefix: string): boolean => /^(.*)-\d+$/.exec(name)?.[1] === prefix;

/** The values of these fields, at any depth. */
function findFields(value: Json | undefined, fields: readonly string[]): readonly Json[] {
  if (Array.isArray(value)) return value.flatMap((item) => findFields(item, fields));
  if (!isJsonObject(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => (fields.includes(key) ? [item] : findFields(item, fields)));
}

/** For a Certificate or an ExternalSecret. */
export const writtenSecret = (source: KubeObject): string =>
  textAt(source, "spec", "secretName") ||
  textAt(source, "spec", "target", "name") ||
  textAt(source, "metadata", "name");

const podName = "statefulset.kubernetes.io/pod-name";
/** Controllers add these to pods, so no template has them. */
const podLabels = ["pod-template-hash", rolloutHash, "controller-revision-hash", "apps.kubernetes.io/pod-index"];

/** For a Service or a PodDisruptionBudget. */
export function selectsPods(object: KubeObject, workload: KubeObject): boolean {
  const [selector, labels] = [at(object, "spec", "selector"), labelsOf(mapAt(workload, "spec", "template"))];
  if (object.kind !== "Service") return selectorMatches(selector, labels);
  const wanted = Object.entries(mapAt(selector));
  const fits = ([key, value]: [string, Json]): boolean =>
    key === podName
      ? isNumbered(String(value), textAt(workload, "metadata", "name"))
      : podLabels.includes(key) || labels[key] === value;
  return wanted.length > 0 && wanted.every(fits);
}

export const routeKinds = [
  ...["httproute", "grpcroute", "tcproute", "tlsroute"].map((kind) => `${kind}.gateway.networking.k8s.io`),
  ...["virtualservice", "destinationrule"].map((kind) => `${kind}.networking.istio.io`),
  "ingress.networking.k8s.io",
];

/** The Services of its own namespace to which a route sends requests. */
export function backendServices(route: KubeObject): readonly string[] {
  const namespace = textAt(route, "metadata", "namespace");
  const references = findFields(route.spec, ["backendRefs", "backendRef", "service"]).flat();
  const names = references.map((one) => `${textAt(one, "name")}.${textAt(one, "namespace") || namespace}`);
  const hosts = route.kind === "Ingress" ? [] : findFields(route.spec, ["host"]).map(String);
  return [...new Set([...names, ...hosts].flatMap((host) => serviceOfHost(host, namespace) ?? []))];
}

/** An operator's resource that owns the workload, or the Flux app that its labels name. */
export function isManagedBy(workload: KubeObject, { kind, name }: ObjectName): boolean {
  const isOwner = listAt(workload, "metadata", "ownerReferences").some(
    (owner) => at(owner, "name") === name && textAt(owner, "kind").toLowerCase() === kind.split(".")[0],
  );
  const app = Object.values(appKinds).find(({ resource, group }) => singularOf(`${resource}.${group}`) === kind);
  return isOwner || (app !== undefined && labelsOf(workload)[`${app.group}/name`] === name);
}
