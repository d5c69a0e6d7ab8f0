// Has a command for each verb that edits. The tests beside this file try each on every owner and every kind of workload.

import type { Json, JsonObject } from "../../../src/core/json/json.ts";
import { blockClaim, hpa } from "../../commands/scaling-objects.ts";
import { configMap } from "../../support/config-maps.ts";

export const workloadKinds = ["Deployment", "StatefulSet", "DaemonSet", "Rollout"] as const;
export type WorkloadKind = (typeof workloadKinds)[number];

const scalable: readonly WorkloadKind[] = ["Deployment", "StatefulSet", "Rollout"];

export interface Beside {
  readonly make: (name: string, value: Json, workloadKind?: WorkloadKind) => JsonObject;
  /** The command names this object, and not the workload. */
  readonly isTarget?: true;
  readonly value: Json;
  /** `gives` is the value of this field. */
  readonly path: readonly string[];
}

export interface Row {
  /** NAME stands for the workload. */
  readonly command: string;
  /** What the workload has afterwards, as `stateIn` writes it. */
  readonly gives: string;
  /** A command that gives the verb something to change. */
  readonly first?: string;
  /** The kinds of workload that the verb is for. All by default. */
  readonly kinds?: readonly WorkloadKind[];
  /** Flags that the command needs for a Rollout. */
  readonly forCustomKinds?: string;
  /** Helm's release keeps its values. */
  readonly isNeverByHelm?: true;
  /** The object that the verb edits, if it is not the workload. The owner has only this one. */
  readonly beside?: Beside;
  readonly hasNoUndo?: true;
}

function autoscaler(name: string, maxReplicas: Json, kind: WorkloadKind = "Deployment"): JsonObject {
  const apiVersion = kind === "Rollout" ? "argoproj.io/v1alpha1" : "apps/v1";
  return hpa(name, { scaleTargetRef: { apiVersion, kind, name }, maxReplicas });
}

export const release = "set image NAME app=registry.example/web:v2";
export const rows: Readonly<Record<string, readonly Row[]>> = {
  "set image": [{ command: release, gives: "v2 x2" }],
  "set resources": [
    {
      first: "set resources NAME --limits cpu=0.7,memory=1Gi",
      command: "set resources NAME --requests cpu=0.3 --limits cpu=0,memory=1.5Gi",
      gives: "v1 x2 requests.cpu=0.3 limits.memory=1610612736",
    },
  ],
  scale: [{ command: "scale NAME 3", gives: "v1 x3", kinds: scalable }],
  autoscale: [
    {
      command: "autoscale NAME --max 9",
      gives: "9",
      kinds: scalable,
      beside: { make: autoscaler, value: 4, path: ["spec", "maxReplicas"] },
    },
  ],
  "set config": [
    {
      command: "set config NAME LEVEL=1.10",
      gives: "1.10",
      beside: {
        make: (name, LEVEL) => configMap(name, { LEVEL }),
        isTarget: true,
        value: "info",
        path: ["data", "LEVEL"],
      },
    },
  ],
  expand: [
    {
      command: "expand NAME 2Gi",
      gives: "2Gi",
      kinds: ["Deployment"],
      beside: {
        make: (name, size) => blockClaim(name, String(size)),
        isTarget: true,
        value: "1Gi",
        path: ["spec", "resources", "requests", "storage"],
      },
      hasNoUndo: true,
    },
  ],
  patch: [
    {
      command: `patch NAME -p '{"spec":{"template":{"spec":{"containers":[{"name":"app","image":"registry.example/web:v2"}]}}}}'`,
      forCustomKinds: "--type merge",
      gives: "v2 x2",
    },
  ],
  resize: [{ command: "resize NAME to 1", gives: "v1 x1", kinds: scalable }],
  promotion: [{ command: "promote NAME to production", gives: "v2 x2" }],
  rollback: [{ first: release, command: "rollback NAME", gives: "v1 x2" }],
  undo: [{ first: release, command: "undo NAME", gives: "v1 x2", kinds: ["Rollout"], isNeverByHelm: true }],
  "set env": [
    { command: "set env NAME LOG_LEVEL=1.10", gives: "v1 x2 1.10" },
    { first: "set env NAME LOG_LEVEL=no", command: "set env NAME LOG_LEVEL-", gives: "v1 x2" },
  ],
};
