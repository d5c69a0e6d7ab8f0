// Builds storage classes and claims for the demo's CSI driver.
import { DEMO_DRIVER } from "../controllers/resizer.ts";
import type { JsonObject } from "../json.ts";

export const storageClass = (name: string, more: JsonObject = {}): JsonObject => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  provisioner: DEMO_DRIVER,
  allowVolumeExpansion: true,
  ...more,
});

export const claimSpec = (storage: string, storageClassName = "acme-disk"): JsonObject => ({
  accessModes: ["ReadWriteOnce"],
  storageClassName,
  resources: { requests: { storage } },
});
