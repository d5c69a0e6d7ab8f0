// Builds workloads, autoscalers and claims in the namespace `shop`, for the tests of `autoscale` and `expand`.
import type { JsonObject } from "../../demo/cluster/json.ts";
import { claimSpec } from "../../demo/cluster/seed/volumes.ts";
import { deployment } from "../../demo/cluster/seed/workload.ts";

const inShop = (apiVersion: string, kind: string, name: string, spec: JsonObject, metadata: JsonObject = {}) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop", ...metadata },
  spec,
});

export const web = (name: string, replicas = 2, labels = {}): JsonObject =>
  deployment({ namespace: "shop", name, image: "registry.example/web:v1", replicas, cpu: "10m", labels });

export function hpa(name: string, spec: JsonObject, metadata?: JsonObject): JsonObject {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name };
  return inShop("autoscaling/v2", "HorizontalPodAutoscaler", name, { scaleTargetRef, ...spec }, metadata);
}

export function scaledObject(name: string, spec: JsonObject, metadata?: JsonObject): JsonObject {
  const triggers = [{ type: "rabbitmq", metadata: { queueName: name } }];
  return inShop("keda.sh/v1alpha1", "ScaledObject", name, { scaleTargetRef: { name }, triggers, ...spec }, metadata);
}

export const claim = (name: string, size: string, storageClass?: string, metadata?: JsonObject): JsonObject =>
  inShop("v1", "PersistentVolumeClaim", name, claimSpec(size, storageClass), metadata);

/** It has no file system, so it grows without a pod. */
export const blockClaim = (name: string, size: string): JsonObject =>
  inShop("v1", "PersistentVolumeClaim", name, { ...claimSpec(size), volumeMode: "Block" });

export const quota = (name: string, hard: JsonObject, used: JsonObject): JsonObject => ({
  ...inShop("v1", "ResourceQuota", name, { hard }),
  status: { hard, used },
});

export const ownedByOperator = {
  ownerReferences: [{ apiVersion: "db.example/v1", kind: "Database", name: "orders", uid: "u-1", controller: true }],
};
