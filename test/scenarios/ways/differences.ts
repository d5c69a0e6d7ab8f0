// Has a few differences, each with the objects that it needs, the words for it, and a rule that is about it alone.

import type { Json, JsonObject } from "../../../src/core/json/json.ts";
import { byEnv, user } from "../../support/config-maps.ts";

export const namespace = "marketing";

export interface Difference {
  /** Of its rules, its runbook and its value in Helm, and the start of its objects' names. */
  readonly name: string;
  readonly from: Json;
  readonly to: Json;
  /** The object that holds the value. An owner has only this one. */
  readonly object: (name: string, value: Json) => JsonObject;
  readonly beside?: (name: string) => readonly JsonObject[];
  /** The verb of its own. NAME stands for the object. */
  readonly command: string;
  /** That verb writes only to the cluster, so Helm and Git get the patch. */
  readonly isOnlyDirect?: true;
  readonly patch: JsonObject;
  readonly when: JsonObject;
  /** The flags of a freeze that is about it alone. */
  readonly freeze: string;
  /** It changes a pod template. */
  readonly restarts?: true;
  /** One that every way must show. */
  readonly risk?: string;
}

function object(apiVersion: string, kind: string, name: string, fields: JsonObject): JsonObject {
  return { apiVersion, kind, metadata: { name, namespace }, ...fields };
}

function workload(name: string, container: JsonObject, options: Parameters<typeof user>[2] = {}): JsonObject {
  const made = user(name, { container }, { ...options, spec: { replicas: 1, ...options.spec } });
  return { ...made, metadata: { name, namespace } };
}

const inContainer = (fields: JsonObject): JsonObject => ({
  spec: { template: { spec: { containers: [{ name: "app", ...fields }] } } },
});

const payments = (value: Json): JsonObject => ({ env: [{ name: "PAYMENTS_MODE", value }] });
const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };

export const differences: readonly Difference[] = [
  {
    name: "variable",
    from: "live",
    to: "sandbox",
    object: (name, value) => workload(name, payments(value)),
    command: "set env NAME PAYMENTS_MODE=sandbox",
    patch: inContainer(payments("sandbox")),
    when: { verbs: "set env", sets: { "PAYMENTS_*": "*" } },
    freeze: "--verbs set-env",
    restarts: true,
    risk: "all-pods-restart",
  },
  {
    name: "image",
    from: "registry.example/web:v1",
    to: "registry.example/web:v2",
    object: (name, image) => workload(name, { image }),
    command: "set image NAME app=registry.example/web:v2",
    patch: inContainer({ image: "registry.example/web:v2" }),
    when: { verbs: "set image" },
    freeze: "--verbs set-image",
    restarts: true,
    risk: "all-pods-restart",
  },
  {
    name: "replicas",
    from: 2,
    to: 1,
    object(name, replicas) {
      const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claimSpec }];
      const persistentVolumeClaimRetentionPolicy = { whenScaled: "Delete", whenDeleted: "Retain" };
      const spec = { replicas, volumeClaimTemplates, persistentVolumeClaimRetentionPolicy };
      return workload(name, {}, { kind: "StatefulSet", spec });
    },
    beside: (name) =>
      [0, 1].map((pod) => object("v1", "PersistentVolumeClaim", `data-${name}-${pod}`, { spec: claimSpec })),
    command: "scale NAME 1",
    patch: { spec: { replicas: 1 } },
    when: { verbs: "delete", kinds: "persistentvolumeclaim" },
    freeze: "--kinds persistentvolumeclaim",
    risk: "data-loss",
  },
  {
    name: "setting",
    from: "info",
    to: "debug",
    object: (name, LEVEL) => object("v1", "ConfigMap", name, { data: { LEVEL } }),
    beside: (name) => [workload(`${name}-reader`, byEnv(name, "LEVEL").container ?? {})],
    command: "set config NAME LEVEL=debug --restart none",
    patch: { data: { LEVEL: "debug" } },
    when: { verbs: "set config", names: "*-reader" },
    freeze: "--kinds deployment",
  },
  {
    name: "selector",
    from: "blue",
    to: "green",
    object: (name, app) => object("v1", "Service", name, { spec: { selector: { app }, ports: [{ port: 80 }] } }),
    beside: () => ["blue", "green"].map((color) => workload(color, {})),
    command: "switch NAME app=green",
    isOnlyDirect: true,
    patch: { spec: { selector: { app: "green" } } },
    when: { verbs: "switch", args: { label: "app=green" } },
    freeze: "--verbs switch",
  },
];
