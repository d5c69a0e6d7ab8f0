// Builds ConfigMaps, and workloads that use them in each way.

import type { Json, JsonObject } from "../../src/core/json/json.ts";

export const configMap = (name: string, data: Json, more: JsonObject = {}): JsonObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace: "shop" },
  data,
  ...more,
});

export interface PodUse {
  readonly container?: JsonObject;
  readonly pod?: JsonObject;
}

export const byEnvFrom = (name: string): PodUse => ({ container: { envFrom: [{ configMapRef: { name } }] } });

export const byEnv = (name: string, key: string, more: JsonObject = {}): PodUse => ({
  container: { env: [{ name: "SETTING", valueFrom: { configMapKeyRef: { name, key, ...more } } }] },
});

export const byVolume = (name: string, { source = {}, mount = {} } = {}): PodUse => ({
  container: { volumeMounts: [{ name: "settings", mountPath: "/etc/app", ...mount }] },
  pod: { volumes: [{ name: "settings", configMap: { name, ...source } }] },
});

export const podSpec = ({ container, pod }: PodUse): JsonObject => ({
  containers: [{ name: "app", image: "registry.example/web:v1", ...container }],
  ...pod,
});

interface UserOptions {
  readonly kind?: string;
  readonly annotations?: JsonObject;
  readonly podAnnotations?: JsonObject;
  readonly spec?: JsonObject;
}

export function user(name: string, use: PodUse, options: UserOptions = {}): JsonObject {
  const { kind = "Deployment", annotations, podAnnotations, spec } = options;
  const metadata = { name, namespace: "shop", ...(annotations && { annotations }) };
  if (kind === "Pod") return { apiVersion: "v1", kind, metadata, spec: podSpec(use) };
  if (kind === "CronJob") {
    const jobTemplate = { spec: { template: { spec: { ...podSpec(use), restartPolicy: "Never" } } } };
    return { apiVersion: "batch/v1", kind, metadata, spec: { schedule: "0 3 29 2 *", jobTemplate } };
  }
  const template = {
    metadata: { labels: { app: name }, ...(podAnnotations && { annotations: podAnnotations }) },
    spec: podSpec(use),
  };
  const own = { StatefulSet: { serviceName: name }, Rollout: { strategy: { canary: {} } } }[kind];
  return {
    apiVersion: kind === "Rollout" ? "argoproj.io/v1alpha1" : "apps/v1",
    kind,
    metadata,
    spec: { selector: { matchLabels: { app: name } }, template, ...own, ...spec },
  };
}
