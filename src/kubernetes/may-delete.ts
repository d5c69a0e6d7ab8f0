// Tells whether an update can make the cluster delete the object.

import type { V1Job } from "@kubernetes/client-node";
import { sameJson } from "../core/json/digest.ts";
import { at, type Kube, listAt, textAt } from "../core/kube/fields.ts";

interface States {
  readonly before: Kube<V1Job> | null;
  readonly after: Kube<V1Job> | null;
}

/** The cluster deletes an object whose owners are all missing. */
export function getsOtherOwners({ before, after }: States): boolean {
  const owners = at(after, "metadata", "ownerReferences");
  return owners !== undefined && !sameJson(at(before, "metadata", "ownerReferences"), owners);
}

export function getsTimeToLive({ before, after }: States): boolean {
  const seconds = at(after, "spec", "ttlSecondsAfterFinished");
  return seconds !== undefined && seconds !== at(before, "spec", "ttlSecondsAfterFinished");
}

/** A deletion ends once the object has no finalizers. */
function hastensDeletion({ before, after }: States): boolean {
  const isDeleting = textAt(before, "metadata", "deletionTimestamp") !== "";
  return isDeleting && listAt(after, "metadata", "finalizers").length < listAt(before, "metadata", "finalizers").length;
}

export function mayDelete(states: States): boolean {
  if (states.before === null || states.after === null) return false;
  return getsOtherOwners(states) || getsTimeToLive(states) || hastensDeletion(states);
}
