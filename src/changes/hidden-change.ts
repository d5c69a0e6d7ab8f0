// Names the object of a change for people, unless the policy keeps it from the requester.

import type { ObjectRef } from "../core/kube/kube.ts";
import type { ObjectChange } from "../core/records/object-change.ts";
import { type Refusal, refuse, withCause } from "../core/refusal.ts";

export const hiddenName = "(hidden)";

export function displayedObject({ object, isHidden }: Pick<ObjectChange, "object" | "isHidden">): ObjectRef {
  return isHidden === true ? { ...object, namespace: hiddenName, name: hiddenName } : object;
}

export function displayedPath({ call, isHidden }: Pick<ObjectChange, "call" | "isHidden">): string {
  return isHidden === true ? hiddenName : call.path;
}

/** Takes the place of the cluster's own words, which name the object. */
export function hiddenRefusal({ code, cause }: Refusal): Refusal {
  const hidden = refuse(
    code,
    `A call about a pod that the requester may not read has failed (${code}).`,
    "Somebody who may read all pods of the node gets the cluster's reason by the same command.",
  );
  return cause === undefined ? hidden : withCause(cause, hidden);
}
