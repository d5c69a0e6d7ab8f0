// Computes the keys by which a plan's targets are locked and its execution is queued.

import { changeView } from "../../changes/view.ts";
import { fullName } from "../../core/kube/kube.ts";
import { releaseIn } from "../../core/records/helm.ts";
import type { Plan } from "../../core/records/plan.ts";
import { changedObjects } from "../../core/records/plan.ts";

export function lockKeys(plan: Plan): readonly string[] {
  const release = releaseIn(plan.changes);
  // Helm applies the unchanged objects too, and would overwrite what another request writes during its hooks.
  const applied = release === undefined ? [] : [...changedObjects([release]), ...release.unchanged];
  const committed = changedObjects(plan.changes.filter(({ kind }) => kind === "commit"));
  const set = plan.applied === undefined ? [] : [`release ${plan.applied.name} in ${plan.applied.clusterUid}`];
  return [...new Set([...lockedChanges(plan), ...[...applied, ...committed].map(fullName), ...set])].sort();
}

/** One key for each change: a release can have thousands of objects. */
export function lockedChanges(plan: Plan): readonly string[] {
  return [...new Set(plan.changes.map((change) => changeView(change).lock))].sort();
}
