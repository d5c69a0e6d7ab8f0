// Computes the keys by which a plan's targets are locked and its execution is queued.

import { kindOfChange } from "../../changes/kinds/index.ts";
import { changeView } from "../../changes/view.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Plan } from "../../core/records/plan.ts";

export function lockKeys(plan: Plan): readonly string[] {
  const indirect = plan.changes.flatMap((change) => kindOfChange(change).alsoLocks(change));
  const set = plan.applied === undefined ? [] : [`release ${plan.applied.name} in ${plan.applied.clusterUid}`];
  return [...new Set([...lockedChanges(plan), ...indirect.map(fullName), ...set])].sort();
}

/** One key for each change: a release can have thousands of objects. */
export function lockedChanges(plan: Plan): readonly string[] {
  return [...new Set(plan.changes.map((change) => changeView(change).lock))].sort();
}
