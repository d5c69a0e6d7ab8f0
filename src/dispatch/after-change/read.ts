// Reads a changed workload, its pods and its requests, as the requester and under the policy.

import { withTimeout } from "../../core/async/timeout.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { CheckedWorkload } from "../../core/records/after-change.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { mayRead } from "../decide/may-read.ts";
import type { Deps } from "../deps.ts";
import type { CheckTiming } from "./finding.ts";
import { hasFailedByItself, judgeWorkload, type Metrics, type Reading } from "./judge.ts";
import { areNeighboursFailing } from "./neighbours.ts";
import { readPods } from "./pods.ts";
import { readMetrics } from "./read-metrics.ts";

const metricsTimeoutMs = 10_000;

export interface WorkloadRead {
  /** Absent if it could not be read. `live` is null if there is no such object. */
  readonly found?: { readonly cluster: Cluster; readonly live: KubeObject | null; readonly readAt: number };
  readonly reading: Reading;
}

const forbidden = "the requester may not read its pods";

/** In the bot's own words, since a server's text may name what the card's readers may not see. */
const unreadReason = ({ code }: Refusal): string =>
  code === "cluster-forbids" || code === "not-linked" ? forbidden : "its pods could not be read";

export async function readWorkload(
  deps: Deps,
  workload: CheckedWorkload,
  { person, moment, request }: { readonly person: Person; readonly moment: CheckTiming; readonly request: Request },
): Promise<WorkloadRead> {
  const { object, before } = workload;
  const isScale = request.plan.verb === "scale";
  // Without the object, the metrics can't be attributed to this change.
  const unread = (why: string): WorkloadRead => ({
    reading: { name: object.name, before, pods: why, metrics: { kind: "missing", why } },
  });
  const cluster = deps.clusters.as({ kind: "person", person, role: null }).get(object.cluster);
  if (cluster === null) return unread("its cluster is no longer configured");
  if (!mayRead(deps, person, { verb: "status", places: [{ kind: "object", object }] })) return unread(forbidden);
  const timedOut = (): Metrics => ({ kind: "missing", why: "the metrics did not arrive in time" });
  const query = { person, moment, wasDown: before?.ready === 0 };
  const metrics = await withTimeout(deps.clock, metricsTimeoutMs, readMetrics(deps, object, query), timedOut);
  const first = await cluster.read(object);
  if (isRefusal(first)) return unread(unreadReason(first));
  if (first === null) return { ...unread("it does not exist"), found: { cluster, live: null, readAt: moment.now } };
  const read = await readPods(deps, cluster, { object, live: first });
  const withPods = (neighboursFail: boolean | null): Reading => {
    const pods = isRefusal(read)
      ? unreadReason(read)
      : { ...read, isScale: isScale || workload.keepsTemplate === true, neighboursFail };
    return { name: object.name, before, pods, metrics };
  };
  // The whole namespace is listed only if the result could clear the change of blame, or belongs in the final verdict.
  const alone = withPods(false);
  const isBlamed =
    judgeWorkload(alone, { ...moment, hasOtherCause: false }).kind === "worse" || hasFailedByItself(alone, moment);
  const scope = { kind: "namespace", namespace: object.namespace ?? "" } as const;
  const hasFailingPods = moment.isFinal && !!deps.clusters.get(object.cluster)?.overview(scope)?.troubled.length;
  const changed = request.afterChange?.workloads.map((one) => one.object) ?? [];
  const reading =
    isBlamed || hasFailingPods ? withPods(await areNeighboursFailing(cluster, { object, changed }, moment)) : alone;
  // Read last, so that a later change is seen before anything that it caused.
  const readAt = deps.clock.now();
  const live = await cluster.read(object);
  return isRefusal(live) ? unread(unreadReason(live)) : { found: { cluster, live, readAt }, reading };
}
