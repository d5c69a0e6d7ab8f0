// Plays the demo's CSI driver: it binds the claims of its classes, and grows them as the resizer and the kubelet do.
// A class's parameters make it fail: `maxSize` is the largest disk, `error` a lasting error, and `offline` waits for a new pod.
// Source: kubernetes-csi/external-resizer, pkg/controller/expand_and_recover.go and resize_status.go.

import { asObject, asObjects, asString, at, type JsonObject } from "../json.ts";
import { type KubeObject, keyOf } from "../object.ts";
import { quantityValue } from "../schema/quantity.ts";
import { type ControllerContext, condition, isPodActive, now, nowMs, setStatus } from "./context.ts";

export const CLAIMS = "/persistentvolumeclaims";
export const DEMO_DRIVER = "disk.csi.acme.example";

const stepMs = 1_000;
const bytes = (value: unknown): number => quantityValue(String(value)) ?? 0;

export function reconcileClaim(context: ControllerContext, claim: KubeObject): void {
  const name = asString(at(claim, "spec", "storageClassName"));
  const storageClass = context.registry.storage.get("storage.k8s.io/storageclasses", { namespace: "", name });
  const storage = asString(at(claim, "spec", "resources", "requests", "storage"));
  if (storageClass?.provisioner !== DEMO_DRIVER) return;
  if (at(claim, "status", "phase") === "Pending") {
    if (storageClass.volumeBindingMode !== "WaitForFirstConsumer" || isMountedSince(context, claim, 0))
      setStatus(context, CLAIMS, claim, { phase: "Bound", capacity: { storage } });
  } else if (bytes(storage) > bytes(at(claim, "status", "capacity", "storage")))
    resize(context, claim, asObject(storageClass.parameters));
}

function resize(context: ControllerContext, claim: KubeObject, { maxSize, error, offline }: JsonObject): void {
  const storage = asString(at(claim, "spec", "resources", "requests", "storage"));
  const { conditions: _conditions, allocatedResourceStatuses: _statuses, ...kept } = asObject(claim.status);
  const holds = (type: string, message?: string): JsonObject => ({
    type,
    status: "True",
    lastTransitionTime: asString(condition(claim, type)?.lastTransitionTime, now(context)),
    ...(message === undefined ? {} : { message }),
  });
  const report = (state: string, ...more: readonly JsonObject[]): void => {
    const status = { ...kept, allocatedResources: { storage }, allocatedResourceStatuses: { storage: state } };
    setStatus(context, CLAIMS, claim, { ...status, conditions: [holds("Resizing"), ...more] }, "csi-resizer");
  };
  const failure = (code: string, text: string) =>
    holds("ControllerResizeError", `failed to expand pvc with rpc error: code = ${code} desc = ${text}`);
  const sinceMs = (type: string) => Date.parse(asString(condition(claim, type)?.lastTransitionTime));
  const isBlock = at(claim, "spec", "volumeMode") === "Block";
  const isNew = bytes(at(claim, "status", "allocatedResources", "storage")) !== bytes(storage);
  if (isNew || nowMs(context) < sinceMs("Resizing") + stepMs) {
    report("ControllerResizeInProgress");
    context.again(CLAIMS, keyOf(claim), stepMs);
  } else if (maxSize !== undefined && bytes(storage) > bytes(maxSize))
    report("ControllerResizeInfeasible", failure("OutOfRange", `the largest disk has ${maxSize}`));
  else if (error !== undefined) report("ControllerResizeInProgress", failure("Internal", String(error)));
  else if (isBlock || isMountedSince(context, claim, offline === undefined ? 0 : sinceMs("FileSystemResizePending")))
    setStatus(context, CLAIMS, claim, { ...kept, capacity: { storage } }, "kubelet");
  else {
    const message = "Waiting for user to (re-)start a pod to finish file system resize of volume on node.";
    report("NodeResizePending", holds("FileSystemResizePending", message));
  }
}

function isMountedSince(context: ControllerContext, claim: KubeObject, sinceMs: number): boolean {
  return context.registry.storage.list("/pods", claim.metadata.namespace).some((pod) => {
    const names = asObjects(at(pod, "spec", "volumes")).map((one) => at(one, "persistentVolumeClaim", "claimName"));
    const isRecent = Date.parse(pod.metadata.creationTimestamp ?? "") >= sinceMs;
    return isPodActive(pod) && isRecent && names.includes(claim.metadata.name);
  });
}
