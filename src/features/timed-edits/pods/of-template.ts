// Finds the pods that still run a temporary value which their workload's template no longer has.

import type { StalePods } from "../../../changes/history/returns.ts";
import { hasTemporaryValue } from "../../../changes/history/timed-fields.ts";
import { at } from "../../../core/json/json.ts";
import { typedName } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Edit } from "../../../core/records/edit.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { explainOldPods, hasOnlyNewPods, listPods } from "./list.ts";

export async function findStaleByTemplate(
  cluster: Cluster,
  workload: Live,
  fields: readonly Edit[],
): Promise<readonly StalePods[] | Refusal> {
  // A webhook or a LimitRange may give a new pod the same value.
  if (fields.length === 0 || hasOnlyNewPods(workload.object)) return [];
  const pods = await listPods(cluster, workload);
  if (isRefusal(pods)) return pods;
  const { needs, why } = explainOldPods(workload.object);
  const hint = at(workload.object, "spec", "paused") === true ? ` Type \`/ops resume ${typedName(workload.ref)}\`` : "";
  return fields
    .filter((field) => pods.some((template) => hasTemporaryValue({ spec: { template } }, field)))
    .map((field) => ({ field, workload: workload.ref, needs, why: why + hint }));
}
