// Works out how a change will leave its workload, so that its undo can be planned before the change is made.

import { at, mapAt, mapValues, numberAt } from "../../core/json/json.ts";
import { fullName, type KubeObject } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { WorkloadState } from "../../core/records/auto-undo.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { mergeValue } from "../../kubernetes/three-way-merge.ts";
import { sortEnv, workloadStateOf } from "../../kubernetes/workload-state.ts";
import { withStoredAmounts } from "./stored-amounts.ts";

type Read = KubeObject | null | Refusal;

/** The clusters with the object as the change will leave it. Dry runs still go to the real one, with the requester's rights. */
export function clustersAfter(clusters: Clusters, change: PreviewedChange): Clusters {
  const withChange = (live: Read, name: string): Read =>
    live === null || isRefusal(live) || name !== fullName(change.object)
      ? live
      : { ...live, spec: specAfter(live, change) };
  return {
    ...clusters,
    get(name) {
      const cluster = clusters.get(name);
      if (cluster === null) return null;
      return {
        ...cluster,
        read: async (ref) => withChange(await cluster.read(ref), fullName(ref)),
        readSub: async (ref, sub) => withChange(await cluster.readSub(ref, sub), sub === "scale" ? fullName(ref) : ""),
      };
    },
  };
}

/** `live` and the change can each be the whole workload or its Scale. */
function specAfter(live: KubeObject, { before, after, call }: PreviewedChange): KubeObject {
  const spec = mapAt(after, "spec");
  if ((live.kind === "Scale") !== (after?.kind === "Scale"))
    return { ...mapAt(live, "spec"), replicas: numberAt(spec, 0, "replicas") };
  // An owner's change has no call of its own, and its secret values are hidden.
  return call.body === null ? mapAt(mergeValue(live.spec, at(before, "spec"), spec)) : spec;
}

export async function stateAfter(
  clusters: Clusters,
  change: PreviewedChange,
  by: "direct" | "owner",
): Promise<WorkloadState | Refusal> {
  const { object, before, after } = change;
  // The controller counts a new template as the next revision.
  const isNew = fieldDifferences(mapAt(before, "spec", "template"), mapAt(after, "spec", "template")).length > 0;
  const bumped = (state: WorkloadState): WorkloadState => ({ ...state, revision: state.revision + Number(isNew) });
  if (by === "direct" && after !== null && after.kind !== "Scale") return bumped(workloadStateOf(after));
  const live = await readLive(clusters, object);
  if (isRefusal(live)) return live;
  if (by === "direct") return workloadStateOf({ ...live.object, spec: specAfter(live.object, change) });
  const next = withStoredAmounts(mapAt(mergeValue(live.object, before, after)));
  const setsEnv = fieldDifferences(before, after).some(({ path }) => path.includes(".env"));
  return { ...bumped(workloadStateOf(setsEnv ? mapValues(next, sortEnv) : next)), object: fullName(object) };
}
