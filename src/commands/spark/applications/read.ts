// Reads a Spark application, or a schedule with its runs, with the person's own rights.
import { listAt, textAt } from "../../../core/json/json.ts";
import { type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { target } from "../../../core/verbs/params.ts";
import { createLister } from "../../../kubernetes/live/list.ts";
import { type Live, readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { applications, isSchedule, schedules } from "../../../kubernetes/spark/application.ts";
import { newestFirst } from "../../../kubernetes/spark/state.ts";

export const sparkTarget = target({
  kinds: [applications, schedules],
  scope: "object",
  summary: "the SparkApplication or ScheduledSparkApplication",
});

export interface LiveWithRuns extends Live {
  /** Newest first. An application has one run: itself. */
  readonly runs: readonly Live[];
}

export async function readRuns(clusters: Clusters, ref: ObjectRef): Promise<LiveWithRuns | Refusal> {
  const live = await readLive(clusters, ref);
  if (isRefusal(live)) return live;
  if (!isSchedule(live.object)) return { ...live, runs: [live] };
  const cluster = requireCluster(clusters, ref.cluster);
  const list = isRefusal(cluster) ? cluster : await createLister(cluster, ref.namespace);
  if (isRefusal(list)) return list;
  const { items, gaps } = await list(applications);
  if (gaps.length > 0)
    return refuse(
      "cluster-rejects",
      `The runs of ${typedName(ref)} can't be listed. ${gaps.join(" ")}`,
      `Name one run instead. The schedule names its last ones: \`/ops describe ${typedName(ref)}\``,
    );
  const runs = items.filter(({ object }) =>
    listAt(object, "metadata", "ownerReferences").some((owner) => textAt(owner, "uid") === live.ref.uid),
  );
  return { ...live, runs: runs.toSorted((a, b) => newestFirst(a.object, b.object)) };
}

/** The application, or the newest run of a schedule. */
export async function readRun(clusters: Clusters, ref: ObjectRef): Promise<Live | Refusal> {
  const found = await readRuns(clusters, ref);
  if (isRefusal(found)) return found;
  const name = typedName(ref);
  return found.runs[0] ?? refuse("no-history", `${name} has no run yet.`, `To start one: \`/ops spark rerun ${name}\``);
}
