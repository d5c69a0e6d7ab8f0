// Finds how a pod reads ConfigMaps or Secrets: which keys, in which way, and without which keys it can't start.

import type {
  V1ConfigMap,
  V1ConfigMapKeySelector,
  V1ConfigMapProjection,
  V1Container,
  V1KeyToPath,
  V1PodSpec,
  V1SecretVolumeSource,
  V1VolumeMount,
} from "@kubernetes/client-node";
import { getOrCompute, memoizeWeak } from "../../core/async/memoize.ts";
import { containerEntries } from "../../core/kube/containers.ts";
import { at, type Kube, type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";

export type SourceKind = "ConfigMap" | "Secret";

export interface Use {
  /** The name of the ConfigMap, or of the Secret. */
  readonly configMap: string;
  /** The kubelet refreshes only `volume`. All others are read when the container starts. */
  readonly way: "env" | "envFrom" | "volume" | "subPath" | "init container";
  /** null: every key, except those in `overridden`. */
  readonly keys: readonly string[] | null;
  /** For `envFrom`: the keys whose variables the container's own `env` replaces. */
  readonly overridden?: readonly string[];
  /** Without one of these keys the pod does not start, or gets a directory in place of its file. */
  readonly required: readonly string[];
}

export const sourceKind = (source: Kube<V1ConfigMap>): SourceKind =>
  source.kind === "Secret" ? "Secret" : "ConfigMap";

export const readsKey = ({ keys, overridden = [] }: Use, key: string): boolean =>
  keys === null ? !overridden.includes(key) : keys.includes(key);

/** Each ConfigMap of a manifest asks for the uses of each workload. */
const usesOf = memoizeWeak((_podSpec: object) => new Map<SourceKind, readonly Use[]>());

/** A volume that no container mounts does not count: the kubelet skips it. */
export function findUses(podSpec: KubeValue<V1PodSpec> | undefined, kind: SourceKind = "ConfigMap"): readonly Use[] {
  if (typeof podSpec !== "object" || podSpec === null) return [];
  return getOrCompute(usesOf(podSpec), kind, () => readUses(podSpec, kind));
}

function readUses(podSpec: KubeValue<V1PodSpec>, kind: SourceKind): readonly Use[] {
  return containerEntries(podSpec, "init-first").flatMap(({ list, container }) => {
    // A sidecar keeps running, so it sees refreshed files.
    const runsOnce = list === "initContainers" && at(container, "restartPolicy") !== "Always";
    const mounts = listAt(container, "volumeMounts")
      .flatMap((mount) => findMountUses(podSpec, mount, kind))
      .map((use): Use => (runsOnce && use.way === "volume" ? { ...use, way: "init container" } : use));
    return [...findVariableUses(container, kind), ...mounts].filter(({ configMap }) => configMap !== "");
  });
}

function findVariableUses(container: KubeValue<V1Container>, kind: SourceKind): readonly Use[] {
  const variables = listAt(container, "env");
  const single = variables.map((variable): Use => {
    const source = at(variable, "valueFrom", kind === "Secret" ? "secretKeyRef" : "configMapKeyRef");
    const keys = [textAt(source, "key")];
    return { configMap: textAt(source, "name"), way: "env", keys, required: unlessOptional(source, keys) };
  });
  // A variable that `$(NAME)` repeats still reaches the program.
  const replaced = variables
    .map((variable) => textAt(variable, "name"))
    .filter((name) => !variables.some((other) => textAt(other, "value").includes(`$(${name})`)));
  const all = listAt(container, "envFrom").map((source): Use => {
    const prefix = textAt(source, "prefix");
    const overridden = replaced.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
    const configMap = textAt(source, kind === "Secret" ? "secretRef" : "configMapRef", "name");
    return { configMap, way: "envFrom", keys: null, overridden, required: [] };
  });
  return [...single, ...all];
}

function findMountUses(
  podSpec: KubeValue<V1PodSpec> | undefined,
  mount: KubeValue<V1VolumeMount>,
  kind: SourceKind,
): readonly Use[] {
  const volume = listAt(podSpec, "volumes").find((item) => at(item, "name") === at(mount, "name"));
  const field = kind === "Secret" ? "secret" : "configMap";
  const projected = listAt(volume, "projected", "sources").map((item) => at(item, field));
  const sources: readonly (KubeValue<V1ConfigMapProjection & V1SecretVolumeSource> | undefined)[] = [
    at(volume, field),
    ...projected,
  ];
  const subPath = cleanPath(textAt(mount, "subPath"));
  const way = subPath === "" && textAt(mount, "subPathExpr") === "" ? "volume" : "subPath";
  return sources.map((source): Use => {
    const configMap = textAt(source, "name") || textAt(source, "secretName");
    const items = listAt(source, "items");
    const file = subPath === "" ? null : [subPath];
    if (items.length === 0) return { configMap, way, keys: file, required: unlessOptional(source, file ?? []) };
    const isMounted = (item: KubeValue<V1KeyToPath>) =>
      subPath === "" || `${cleanPath(textAt(item, "path"))}/`.startsWith(`${subPath}/`);
    const listKeys = (all: readonly KubeValue<V1KeyToPath>[]) => all.map((item) => textAt(item, "key"));
    // The volume needs all its items, also those outside the subPath.
    return {
      configMap,
      way,
      keys: listKeys(items.filter(isMounted)),
      required: unlessOptional(source, listKeys(items)),
    };
  });
}

const unlessOptional = (
  source: KubeValue<V1ConfigMapKeySelector | V1ConfigMapProjection> | undefined,
  keys: readonly string[],
): readonly string[] => (at(source, "optional") === true ? [] : keys);

const cleanPath = (path: string): string =>
  path
    .split("/")
    .filter((step) => step !== "" && step !== ".")
    .join("/");
