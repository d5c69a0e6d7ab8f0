// Lists what a pod refers to by name, and what of that it needs in order to start.

import type { V1Container, V1Pod, V1PodSpec, V1VolumeProjection } from "@kubernetes/client-node";
import { listContainers } from "../../core/kube/containers.ts";
import { at, type Kube, type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";
import { findUses, readsKey } from "./config-map-uses.ts";

export const referredKinds = {
  configmaps: "ConfigMap",
  secrets: "Secret",
  persistentvolumeclaims: "PersistentVolumeClaim",
  serviceaccounts: "ServiceAccount",
} as const;

export type ReferredResource = keyof typeof referredKinds;

export const isReferred = (resource: string): resource is ReferredResource => Object.hasOwn(referredKinds, resource);

export interface Reference {
  readonly resource: ReferredResource;
  readonly name: string;
  /** Without the object, the pod does not start. */
  readonly isRequired: boolean;
  /** The keys that it reads. Empty: all of them. */
  readonly keys: readonly string[];
}

interface Source {
  readonly name?: string;
  readonly secretName?: string;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[];
  readonly optional?: boolean;
}

function toReference(resource: ReferredResource, source: KubeValue<Source> | undefined): Reference {
  const keys = [textAt(source, "key"), ...listAt(source, "items").map((item) => textAt(item, "key"))];
  return {
    resource,
    name: textAt(source, "name") || textAt(source, "secretName"),
    isRequired: at(source, "optional") !== true,
    keys: keys.filter((key) => key !== ""),
  };
}

export const accountOf = (pod: Kube<V1Pod>): string =>
  textAt(pod, "spec", "serviceAccountName") || textAt(pod, "spec", "serviceAccount") || "default";

export function listReferences(pod: Kube<V1Pod>): readonly Reference[] {
  const spec = at(pod, "spec");
  const all: readonly Reference[] = [
    ...inVariables(listContainers(spec, "init-first")),
    ...inVolumes(spec),
    // The pod runs already, and its replacement has no such container.
    ...inVariables(listAt(spec, "ephemeralContainers")).map((one) => ({ ...one, isRequired: false })),
    // A node may have the image, or credentials of its own.
    ...listAt(spec, "imagePullSecrets").map((one) => ({ ...toReference("secrets", one), isRequired: false })),
    { resource: "serviceaccounts", name: accountOf(pod), isRequired: true, keys: [] },
  ];
  return all.filter(({ name }) => name !== "");
}

function inVariables(containers: readonly KubeValue<V1Container>[]): readonly Reference[] {
  const sources = containers.flatMap((container) => listAt(container, "envFrom"));
  const variables = containers.flatMap((container) => listAt(container, "env"));
  return [
    ...sources.flatMap((source) => [
      toReference("configmaps", at(source, "configMapRef")),
      toReference("secrets", at(source, "secretRef")),
    ]),
    ...variables.flatMap((variable) => [
      toReference("configmaps", at(variable, "valueFrom", "configMapKeyRef")),
      toReference("secrets", at(variable, "valueFrom", "secretKeyRef")),
    ]),
  ];
}

const driversWithSecret = ["cephfs", "cinder", "flexVolume", "iscsi", "rbd", "scaleIO", "storageos"] as const;

/** The kubelet skips a volume that no container mounts. The scheduler waits for each claim all the same. */
function inVolumes(spec: KubeValue<V1PodSpec> | undefined): readonly Reference[] {
  const mounts = listContainers(spec, "init-first").flatMap((container) => listAt(container, "volumeMounts"));
  const mounted = new Set(mounts.map((mount) => textAt(mount, "name")));

  return listAt(spec, "volumes").flatMap((volume): readonly Reference[] => {
    const projected: readonly KubeValue<V1VolumeProjection>[] = listAt(volume, "projected", "sources");
    const files = [
      toReference("configmaps", at(volume, "configMap")),
      toReference("secrets", at(volume, "secret")),
      toReference("secrets", at(volume, "csi", "nodePublishSecretRef")),
      toReference("secrets", at(volume, "azureFile")),
      ...driversWithSecret.map((driver) => toReference("secrets", at(volume, driver, "secretRef"))),
      ...projected.map((source) => toReference("configmaps", at(source, "configMap"))),
      ...projected.map((source) => toReference("secrets", at(source, "secret"))),
    ];
    const isMounted = mounted.has(textAt(volume, "name"));
    const claim = textAt(volume, "persistentVolumeClaim", "claimName");
    return [
      ...files.map((file) => ({ ...file, isRequired: file.isRequired && isMounted })),
      { resource: "persistentvolumeclaims", name: claim, isRequired: true, keys: [] },
    ];
  });
}

/** Whether the pod gets one of these keys of a ConfigMap or a Secret. */
export function readsAnyKey(
  pod: Kube<V1Pod>,
  { resource, name }: Pick<Reference, "resource" | "name">,
  keys: readonly string[],
): boolean {
  if (resource === "configmaps")
    return findUses(pod.spec).some((use) => use.configMap === name && keys.some((key) => readsKey(use, key)));

  return listReferences(pod)
    .filter((reference) => reference.resource === resource && reference.name === name)
    .some((reference) => reference.keys.length === 0 || reference.keys.some((key) => keys.includes(key)));
}

/** The cluster makes these again at once. */
export function isRecreated({ resource, name }: Pick<Reference, "resource" | "name">): boolean {
  return resource === "serviceaccounts" ? name === "default" : resource === "configmaps" && name === "kube-root-ca.crt";
}
