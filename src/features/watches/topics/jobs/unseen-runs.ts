// Finds out what a Job's status doesn't tell: that its pods never started, or that it failed and was deleted at once.
import { at, listAt, textAt } from "../../../../core/json/json.ts";
import type { KubeObject } from "../../../../core/kube/kube.ts";
import type { Cluster, ListQuery } from "../../../../core/ports/clusters.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { dayMs, minuteMs } from "../../../../core/time/duration.ts";
import { timeAt } from "../../../../kubernetes/backups/system.ts";
import { selectorText } from "../../../../kubernetes/selectors/text.ts";
import type { Run, Series } from "./series.ts";

/** Allows for starting a new node and pulling a large image. */
export const startsWithinMs = 5 * minuteMs;

/** https://pkg.go.dev/k8s.io/api/batch/v1#pkg-constants */
const failureReasons = [
  "BackoffLimitExceeded",
  "DeadlineExceeded",
  "PodFailurePolicy",
  "FailedIndexes",
  "MaxFailedIndexesExceeded",
];

/** Returns the newest run that has waited too long, if it really has not begun. */
export async function stuckRuns(cluster: Cluster, { runs }: Series, now: number): Promise<readonly Run[]> {
  const [run] = runs
    .filter(({ outcome, startedAt }) => outcome === "waiting" && now - startedAt >= startsWithinMs)
    .toSorted((a, b) => b.startedAt - a.startedAt);
  if (run?.live === undefined) return [];
  const { ref, object } = run.live;
  if (ref.kind.kind !== "Job") return [run];
  // A Job that a queue has just released has not been waiting since its creation.
  if (now - (timeAt(object, "status", "startTime") ?? 0) < startsWithinMs) return [];
  const labelSelector = selectorText(at(object, "spec", "selector"));
  const pods = await listObjects(cluster, "Pod", { namespace: ref.namespace, labelSelector });
  if (pods === null || pods.some(hasBegun)) return [];
  return [{ ...run, message: `Job ${run.name} ${pods.length === 0 ? "has no pod" : "waits for its pod to start"}.` }];
}

const hasBegun = (pod: KubeObject): boolean =>
  textAt(pod, "status", "phase") !== "Pending" ||
  listAt(pod, "status", "initContainerStatuses").some((status) => at(status, "state", "running") !== undefined);

/**
 * Returns the last scheduled run of a CronJob if it failed and is gone already, as with a TTL or a history limit of 0.
 * `isCounted` says whether its failure is known.
 */
export async function findDeletedFailure(
  cluster: Cluster,
  { source: { ref, object }, runs, succeededAt }: Series,
  { now, isCounted }: { readonly now: number; readonly isCounted: (name: string) => boolean },
): Promise<readonly Run[]> {
  const startedAt = ref.kind.kind === "CronJob" ? (timeAt(object, "status", "lastScheduleTime") ?? 0) : 0;
  const name = `${ref.name}-${Math.floor(startedAt / minuteMs)}`;
  if (startedAt <= succeededAt || now - startedAt > dayMs || isCounted(name) || runs.some((run) => run.name === name))
    return [];
  const fieldSelector = `involvedObject.kind=Job,involvedObject.name=${name}`;
  const events = await listObjects(cluster, "Event", { namespace: ref.namespace, fieldSelector });
  const event = events?.find((candidate) => failureReasons.includes(textAt(candidate, "reason")));
  if (event === undefined) return [];
  const endedAt = timeAt(event, "lastTimestamp") ?? startedAt;
  const message = `Job ${name} failed (${textAt(event, "reason")}), and was deleted.`;
  return [{ name, outcome: "failed", startedAt, endedAt, message }];
}

async function listObjects(
  cluster: Cluster,
  name: string,
  query: Omit<ListQuery, "kind" | "limit">,
): Promise<readonly KubeObject[] | null> {
  const kind = await cluster.kindOfManifest("v1", name);
  const listed = isRefusal(kind) ? kind : await cluster.list({ ...query, kind, limit: 100 });
  return isRefusal(listed) ? null : listed.items;
}
