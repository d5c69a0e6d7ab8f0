// Finds the Jobs and pods that a plan creates without following them.

import { fullName } from "../core/kube/kube.ts";
import type { ObjectChange } from "../core/records/object-change.ts";
import { objectChanges, type Plan } from "../core/records/plan.ts";

export const createsRun = ({ operation, object }: ObjectChange): boolean =>
  operation === "create" && ["Job", "Pod"].includes(object.kind.kind);

/** An applied Job or pod is only read back, so its request is not called verified. */
export function startsUnwatchedRun({ changes, goals }: Plan): boolean {
  const isOnlyReadBack = ({ object }: ObjectChange): boolean =>
    goals.some((goal) => goal.kind === "present" && fullName(goal.object) === fullName(object));
  return objectChanges(changes).filter(createsRun).some(isOnlyReadBack);
}
