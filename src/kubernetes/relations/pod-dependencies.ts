// Names the ConfigMaps, Secrets and volume claims of a pod, for those who go on to read them.

import type { V1Pod } from "@kubernetes/client-node";
import { type Kube, textAt } from "../../core/kube/fields.ts";
import { listReferences, referredKinds } from "./references.ts";

export type DependencyKind = "ConfigMap" | "Secret" | "PersistentVolumeClaim";

export interface PodDependency {
  readonly kind: DependencyKind;
  readonly namespace: string;
  readonly name: string;
}

function listAll(pod: Kube<V1Pod>): readonly PodDependency[] {
  const namespace = textAt(pod, "metadata", "namespace");
  return listReferences(pod).flatMap(({ resource, name }) =>
    resource === "serviceaccounts" ? [] : { kind: referredKinds[resource], namespace, name },
  );
}

/** The cluster mounts these into every pod, with its service account's token. */
const clusterMounted: readonly string[] = ["kube-root-ca.crt", "openshift-service-ca.crt"];

const isSetting = ({ kind }: PodDependency): boolean => kind !== "PersistentVolumeClaim";

export const podDependencies = (pod: Kube<V1Pod>): readonly PodDependency[] =>
  listAll(pod).filter(({ name }) => !clusterMounted.includes(name));

/** Returns the ConfigMaps and Secrets whose changes affect a pod, at once or after a restart. */
export const settingsUsedBy = (pod: Kube<V1Pod>): readonly PodDependency[] => listAll(pod).filter(isSetting);

export const podSettings = (pod: Kube<V1Pod>): readonly PodDependency[] => podDependencies(pod).filter(isSetting);
