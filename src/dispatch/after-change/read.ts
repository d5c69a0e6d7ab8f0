// Reads a changed workload, its pods and its error rate, as the requester and under the policy.

import { within } from "../../core/async/within.ts";
import { numberAt } from "../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { TimeRange } from "../../core/ports/gauge.ts";
import type { GaugeServer } from "../../core/ports/systems.ts";
import type { CheckedWorkload } from "../../core/records/after-change.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { Deps } from "../deps.ts";
import { mayRead } from "../names/may-read.ts";
import type { Moment } from "./finding.ts";
import type { Metrics, Reading } from "./judge.ts";
import { minRequests } from "./judge-errors.ts";
import { gaugesOf, mayReadErrors, readServed } from "./metrics.ts";
import { listPods } from "./pods.ts";

export const baselineMs = 5 * minuteMs;
/** Holds two samples at Prometheus's default scrape interval of a minute. */
const recentMs = 150_000;
const metricsTimeoutMs = 10_000;

export interface WorkloadRead {
  readonly workload: CheckedWorkload;
  /** null: there is no such object. Absent: it could not be read. */
  readonly live?: KubeObject | null;
  readonly reading: Reading;
}

const forbidden = "the requester may not read its pods";

/** In the bot's own words, since a server's text may name what the card's readers may not see. */
const whyUnread = ({ code }: Refusal): string =>
  code === "cluster-forbids" || code === "not-linked" ? forbidden : "its pods could not be read";

export async function readWorkload(
  deps: Deps,
  workload: CheckedWorkload,
  { person, moment }: { readonly person: Person; readonly moment: Moment },
): Promise<WorkloadRead> {
  const { object, before } = workload;
  // Without the object nobody knows whose change the metrics show.
  const unread = (why: string): WorkloadRead => ({
    workload,
    reading: { name: object.name, before, pods: why, metrics: { kind: "missing", why } },
  });
  const cluster = deps.clusters.as({ kind: "person", person, role: null }).get(object.cluster);
  if (cluster === null) return unread("its cluster is no longer configured");
  if (!mayRead(deps, person, { verb: "status", places: [{ kind: "object", object }] })) return unread(forbidden);
  const late = (): Metrics => ({ kind: "missing", why: "the metrics did not arrive in time" });
  const metrics = await within(deps.clock, metricsTimeoutMs, readMetrics(deps, object, person, moment), late);
  const first = await cluster.read(object);
  if (isRefusal(first)) return unread(whyUnread(first));
  if (first === null) return { ...unread("it does not exist"), live: null };
  const listed = await listPods(cluster, object, first);
  // Read last, so that a later change is seen before anything that it caused.
  const live = await cluster.read(object);
  if (isRefusal(live)) return unread(whyUnread(live));
  const desired = numberAt(first, numberAt(first, 1, "status", "desiredNumberScheduled"), "spec", "replicas");
  const pods = isRefusal(listed) ? whyUnread(listed) : { pods: listed, desired };
  return { workload, live, reading: { name: object.name, before, pods, metrics } };
}

async function readMetrics(deps: Deps, workload: ObjectRef, person: Person, moment: Moment): Promise<Metrics> {
  const all = gaugesOf(deps, workload.cluster);
  const servers = all.filter((server) => mayReadErrors(deps, server, person));
  if (all.length > 0 && servers.length === 0) return { kind: "none", why: "the requester may not read metrics" };
  const found = await Promise.all(servers.map((server) => readFrom(deps, server, { workload, person, moment })));
  const ofKind = (kind: Metrics["kind"]): Metrics | undefined => found.find((one) => one.kind === kind);
  return ofKind("read") ?? ofKind("missing") ?? found[0] ?? { kind: "none", why: "there are no metrics" };
}

async function readFrom(
  deps: Deps,
  server: GaugeServer,
  { moment, ...of }: { readonly workload: ObjectRef; readonly person: Person; readonly moment: Moment },
): Promise<Metrics> {
  const served = (range: TimeRange): ReturnType<typeof readServed> => readServed(deps, server, { ...of, ...range });
  const failed: Metrics = { kind: "missing", why: `${server.title} gave no metrics` };
  const before = await served({ fromMs: moment.startedAt - baselineMs, untilMs: moment.startedAt });
  if (isRefusal(before)) return failed;
  if (before === null) return { kind: "none", why: "there are no metrics of its requests from before" };
  const whole = rangeAfter(moment);
  if (whole === null) return { kind: "missing", why: "it is too early for metrics" };
  // The present counts, so that a quiet start does not hide errors that came back.
  const recent = { ...whole, fromMs: Math.max(whole.fromMs, whole.untilMs - recentMs) };
  const lately = await served(recent);
  const isFew = lately !== null && !isRefusal(lately) && lately.count < minRequests && recent.fromMs > whole.fromMs;
  const after = isFew ? await served(whole) : lately;
  if (isRefusal(after)) return failed;
  if (after === null) return { kind: "missing", why: "there are no metrics of its requests since the change" };
  return { kind: "read", server: server.key, before, after };
}

/** Old pods drop requests while they end, so that time counts only if the rollout drags on. null: it is too early. */
function rangeAfter({ now, startedAt, endedAt, state, windowMs }: Moment): TimeRange | null {
  const untilMs = Math.min(now, (endedAt ?? now) + windowMs);
  const isDone = state === "done" && endedAt !== null;
  const fromMs = isDone ? endedAt + Math.min(30_000, windowMs / 10) : startedAt + Math.min(2 * minuteMs, windowMs / 5);
  return untilMs - fromMs >= Math.min(isDone ? 30_000 : minuteMs, windowMs / 5) ? { fromMs, untilMs } : null;
}
