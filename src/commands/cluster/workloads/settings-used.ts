// Lists the ConfigMaps and Secrets whose changes affect a pod, at once or after a restart.
import { listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Named } from "../../diagnose/named.ts";
import { needsOf } from "../../diagnose/needs.ts";

export function settingsUsedBy(pod: KubeObject): readonly Named[] {
  const namespace = textAt(pod, "metadata", "namespace");
  const projected = listAt(pod, "spec", "volumes")
    .flatMap((volume) => listAt(volume, "projected", "sources"))
    .flatMap((source) => [
      { kind: "ConfigMap", namespace, name: textAt(source, "configMap", "name") },
      { kind: "Secret", namespace, name: textAt(source, "secret", "name") },
    ]);
  return [...needsOf(pod), ...projected].filter(({ kind, name }) => isSetting.has(kind) && name !== "");
}

const isSetting: ReadonlySet<string> = new Set(["ConfigMap", "Secret"]);
