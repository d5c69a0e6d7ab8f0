// Builds the call that restarts a workload, as kubectl and the plugin of Argo Rollouts make it.

import { mapAt, textAt } from "../../core/json/json.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import type { FieldDifference } from "../../kubernetes/diff.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { isRollout } from "../../kubernetes/live/rollouts.ts";
import { guardedMergePatch, patchChange } from "./change.ts";

/** The annotation that kubectl sets (pkg/polymorphichelpers/objectrestarter.go). */
const restartAnnotation = "kubectl.kubernetes.io/restartedAt";

export const formatRestartTime = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;

/** Empty for a workload that was never restarted. */
export const lastRestartTime = ({ ref, object }: Live): string =>
  isRollout(ref)
    ? textAt(object, "spec", "restartAt")
    : textAt(object, "spec", "template", "metadata", "annotations", restartAnnotation);

/** Whether it only sets the time of a restart. A template's first annotation comes with the map that holds it. */
export function isRestartField({ path, before, after }: FieldDifference): boolean {
  const annotations = "spec.template.metadata.annotations";
  if (path === annotations) return before === undefined && Object.keys(mapAt(after)).join() === restartAnnotation;
  return path === `${annotations}["${restartAnnotation}"]` || path === "spec.restartAt";
}

/** A changed template would start a release of a Rollout. Its `restartAt` only evicts the older pods. */
export const restartChange = (live: Live, time: string): ObjectChange =>
  isRollout(live.ref)
    ? guardedMergePatch(live, { spec: { restartAt: time } }, [])
    : patchChange(live, { spec: { template: { metadata: { annotations: { [restartAnnotation]: time } } } } });
