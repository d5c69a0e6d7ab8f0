// Finds the ConfigMaps and keys that a pod needs and that don't exist, in the kubelet's words.
import { asObjects, asString, at, type Json, type JsonObject } from "../json.ts";
import type { KubeObject } from "../object.ts";
import type { Storage } from "../storage.ts";

function checkReference(storage: Storage, pod: KubeObject, reference: Json | undefined): string | null {
  if (reference === undefined || at(reference, "optional") === true) return null;
  const { namespace = "" } = pod.metadata;
  const [name, key] = [asString(at(reference, "name")), asString(at(reference, "key"))];
  const configMap = storage.get("/configmaps", { namespace, name });
  if (configMap === undefined) return `configmap "${name}" not found`;
  if (key === "" || at(configMap, "data", key) !== undefined) return null;
  return `couldn't find key ${key} in ConfigMap ${namespace}/${name}`;
}

export function checkEnvironment(storage: Storage, pod: KubeObject, container: JsonObject): string | null {
  const references = [
    ...asObjects(container.envFrom).map((source) => source.configMapRef),
    ...asObjects(container.env).map((variable) => at(variable, "valueFrom", "configMapKeyRef")),
  ];
  return references.map((one) => checkReference(storage, pod, one)).find((problem) => problem !== null) ?? null;
}

/** The kubelet ignores a volume that no container mounts. */
export function checkVolumes(storage: Storage, pod: KubeObject): string | null {
  const mounted = ["initContainers", "containers"]
    .flatMap((list) => asObjects(at(pod, "spec", list)))
    .flatMap((container) => asObjects(container.volumeMounts).map(({ name }) => name));
  for (const { name, configMap } of asObjects(at(pod, "spec", "volumes"))) {
    const problem = mounted.includes(name) ? checkReference(storage, pod, configMap) : null;
    if (problem !== null) return `MountVolume.SetUp failed for volume "${asString(name)}" : ${problem}`;
  }
  return null;
}
