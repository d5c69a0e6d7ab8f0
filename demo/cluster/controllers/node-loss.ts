// Deletes the pods that lose their node: by a new NoExecute taint, or because the node is deleted.
// Source: pkg/controller/tainteviction and pkg/controller/podgc.
import { asNumber, asObjects, at, equal, type JsonObject } from "../json.ts";
import { type KubeObject, keyOf } from "../object.ts";
import { findToleration } from "../pods/scheduler.ts";
import type { StoreEvent } from "../storage.ts";
import { type ControllerContext, kindOf, specOf } from "./context.ts";

/** A node may come back within this time, and keeps its pods then. */
const quarantineMs = 40_000;

export const evictingTaints = (node: KubeObject | undefined): readonly JsonObject[] =>
  asObjects(at(node, "spec", "taints")).filter((taint) => taint.effect === "NoExecute");

export function noticeNode(context: ControllerContext, { type, object: node, previous }: StoreEvent): void {
  const { storage, timeline } = context.registry;
  const added = evictingTaints(node).filter((taint) => !evictingTaints(previous).some((old) => equal(old, taint)));
  if (type === "ADDED" || (type === "MODIFIED" && added.length === 0)) return;

  const present = (): KubeObject | undefined => storage.get("/nodes", keyOf(node));
  for (const pod of storage.list("/pods").filter((one) => specOf(one).nodeName === node.metadata.name)) {
    if (type === "DELETED") {
      timeline.after(quarantineMs, () => present() === undefined && deleteIfThere(context, pod, 0));
      continue;
    }

    for (const taint of added) {
      const toleration = findToleration(pod, taint);
      if (toleration !== undefined && toleration.tolerationSeconds === undefined) continue;

      const isStillTainted = (): boolean => evictingTaints(present()).some((one) => equal(one, taint));
      timeline.after(
        asNumber(toleration?.tolerationSeconds) * 1000,
        () => isStillTainted() && deleteIfThere(context, pod),
      );
    }
  }
}

function deleteIfThere(context: ControllerContext, pod: KubeObject, gracePeriodSeconds?: number): void {
  if (context.registry.storage.get("/pods", keyOf(pod))?.metadata.uid !== pod.metadata.uid) return;
  context.registry.delete(
    kindOf(context, "/pods"),
    keyOf(pod),
    gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds },
  );
}
