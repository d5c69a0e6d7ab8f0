// Tells whether an unchanged workload in another namespace began to fail at the same time as a changed one.

import { isSameObject, toChangedObject } from "../../changes/history/fields.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { ChangedObject } from "../../core/ports/recent-changes.ts";
import type { HarmOnset } from "../../core/records/workload-history.ts";
import { isRefusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { Deps } from "../deps.ts";
import { listWatched } from "../history/read-outside.ts";
import { locate, readRelated, templateOf, unique } from "../history/related.ts";
import type { Metrics } from "./judge.ts";
import { hasHigherErrorRate } from "./judge-errors.ts";
import { gaugeServers } from "./metrics.ts";
import { failed, requestShare } from "./shares.ts";

/** In a large cluster something always fails, so only a close match in time is evidence. */
const marginMs = 10_000;
/** A pod with more restarts has been failing for longer. */
const maxRestarts = 5;
/** More failing workloads than this are a shared outage, whatever they call. */
const maxCallers = 20;

interface Query {
  readonly object: ObjectRef;
  readonly harm: HarmOnset;
  readonly metrics: Metrics;
}

export async function beganElsewhereToo(deps: Deps, cluster: Cluster, query: Query): Promise<boolean> {
  const { object, harm } = query;
  if (harm.isImage) return false;
  const changes = await listWatched(deps, object.cluster, { since: harm.from - 10 * minuteMs, namespace: null });
  const released = changes.filter(
    ({ what, firstAt }) => ["image", "template"].includes(what) && firstAt <= harm.by + marginMs,
  );
  const others = unique([...withFailingPods(deps, query), ...(await withErrors(deps, query))]).filter(
    ({ namespace, name }) => !released.some((change) => change.namespace === namespace && change.name === name),
  );
  if (others.length > maxCallers) return true;
  const failing = [toChangedObject(object), ...others];
  return (
    await Promise.all(
      others.map((other) =>
        calls(
          cluster,
          other,
          failing.filter((one) => one !== other),
        ),
      ),
    )
  ).includes(false);
}

function withFailingPods({ clusters, clock }: Deps, { object, harm }: Query): readonly ChangedObject[] {
  const pods = clusters.get(object.cluster)?.overview({ kind: "cluster" })?.troubled ?? [];
  const isAtOnset = (at: number): boolean => at >= harm.from - marginMs && at <= harm.by + marginMs;
  return pods
    .filter(({ namespace, restarts }) => namespace !== object.namespace && restarts > 0 && restarts <= maxRestarts)
    .filter(({ sinceMs }) => isAtOnset(clock.now() - sinceMs))
    .flatMap(({ namespace, workload }) => {
      const [kind = "", name] = workload.split("/");
      return name === undefined || kind === "Job" ? [] : [{ kind, namespace, name }];
    });
}

/** A server may refuse a query over the whole cluster. That is no evidence, or it would never let an undo run. */
async function withErrors(deps: Deps, { object, harm, metrics }: Query): Promise<readonly ChangedObject[]> {
  if (metrics.kind !== "read") return [];
  const { spanMs } = metrics.traffic;
  const untilMs = Math.min(deps.clock.now(), harm.by + spanMs);
  const before = { fromMs: harm.from - marginMs - 2 * spanMs, untilMs: harm.from - marginMs };
  const times = { before, after: { fromMs: untilMs - spanMs, untilMs } };
  const server = gaugeServers(deps, object.cluster).find(({ key }) => key === metrics.server);
  const found = await server?.gauge.neighbours(object, times, "other-namespaces");
  return (found === undefined || isRefusal(found) ? [] : found)
    .filter((one) => hasHigherErrorRate(requestShare([one.before], failed), requestShare([one.after], failed)))
    .map(({ namespace, name }) => {
      const rows = deps.clusters.get(object.cluster)?.overview({ kind: "namespace", namespace })?.workloads;
      return { kind: rows?.find((row) => row.object.name === name)?.object.kind.kind ?? "Deployment", namespace, name };
    });
}

/** A caller fails because what it calls does, so only the end of such a chain is evidence. */
async function calls(cluster: Cluster, other: ChangedObject, failing: readonly ChangedObject[]): Promise<boolean> {
  const ref = await locate(cluster, other);
  const live = isRefusal(ref) ? ref : await cluster.read(ref);
  if (live === null || isRefusal(live)) return false;
  const { objects } = await readRelated(cluster, templateOf(live), failing);
  return objects.some((object) => failing.some((one) => isSameObject(one, object)));
}
