// Finds the Jobs, pods and pod templates that a plan writes without seeing them run.

import { isDeepStrictEqual } from "node:util";
import { at } from "../core/json/json.ts";
import { fullName, type ObjectRef, resourceName } from "../core/kube/kube.ts";
import type { ObjectChange, PreviewedChange } from "../core/records/object-change.ts";
import { objectChanges, type Plan } from "../core/records/plan.ts";
import { rolloutBlocker } from "./drafts/rollout.ts";

const createsRun = ({ operation, object }: ObjectChange): boolean =>
  operation === "create" && ["Job", "Pod"].includes(object.kind.kind);

/** These keep a number of pods, and replace none when their template changes. */
export const isBareReplicaSet = (ref: ObjectRef): boolean =>
  ["replicasets.apps", "replicationcontrollers"].includes(resourceName(ref));

const waitsForRollout = ({ object, before, after }: PreviewedChange): boolean =>
  after !== null &&
  (rolloutBlocker(after) !== null || isBareReplicaSet(object)) &&
  !isDeepStrictEqual(at(before, "spec", "template"), at(after, "spec", "template"));

/** A suspended Job, or the template of a paused workload, is only read back, so its request is not called verified. */
export function startsUnwatchedRun({ changes, goals }: Plan): boolean {
  const readBack = new Set(goals.flatMap((goal) => (goal.kind === "present" ? fullName(goal.object) : [])));
  const isOnlyReadBack = ({ object }: ObjectChange): boolean => readBack.has(fullName(object));
  // A Rollout runs the template of the paused Deployment that it refers to.
  const isFollowed = goals.some((goal) => goal.kind === "status" && goal.object.kind.kind !== "Pod");
  return objectChanges(changes)
    .filter(isOnlyReadBack)
    .some((change) => createsRun(change) || (!isFollowed && waitsForRollout(change)));
}
