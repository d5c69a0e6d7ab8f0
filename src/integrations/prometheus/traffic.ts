// Reads a workload's requests over time around a change, as finely as they are scraped.
import { checkOneCluster } from "../../core/config/cluster-scope.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { TimeRange, Traffic, TrafficQuery } from "../../core/ports/gauge.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { selector, toPlace } from "./place.ts";
import type { Prometheus, PromqlResult } from "./port.ts";
import { familiesWithCounter, requestQueries, requestSelectors } from "./requests.ts";
import { requireComplete } from "./require-complete.ts";
import type { Series } from "./series.ts";
import { quote } from "./text.ts";
import { statusLabels, toTrafficPoints, withFirstErrors } from "./traffic-points.ts";

/** In seconds. The short ranges are for series that began recently. */
const probedRanges = [4, 60, 600];
/** With scrapes at least this frequent, no extra sample is read across the moment of the change. */
const frequentMs = 5_000;
/** The hash in the name of a Deployment's or Rollout's pod. */
const revisionInPod = ".*-([^-]+)-[^-]+";

export async function readTraffic(
  port: Prometheus,
  object: ObjectRef,
  { before, after, stepMs }: TrafficQuery,
): Promise<Traffic | null | Refusal> {
  const place = toPlace({ kind: "object", object });
  if (place === null) return null;
  const metrics = checkOneCluster(port.title, port.view) ?? (await port.names(requestSelectors(place), before));
  if (isRefusal(metrics)) return metrics;
  const [family] = familiesWithCounter(metrics);
  if (family === undefined) return null;
  const counter = `${family.counter}${(family.where ?? selector)(place)}`;
  const intervalMs = await scrapeInterval(port, counter, before.untilMs);
  if (typeof intervalMs !== "number") return intervalMs;
  // A rate needs two samples, and the steps must leave out none.
  const seconds = Math.ceil(Math.max(2.1 * intervalMs, stepMs + intervalMs) / 1_000);
  const byRevision = (values: string): string =>
    `sum by (revision, ${statusLabels(family)}) (label_replace(${values}, "revision", "$1", "pod", ${quote(revisionInPod)}))`;
  const query = byRevision(`rate(${counter}[${seconds}s])`);
  // The first errors of a pod make a new series, which has no rate until it is scraped again.
  const firstSamples = byRevision(`${counter} * (count_over_time(${counter}[600s]) == 1)`);
  const acrossMs = before.untilMs + intervalMs / 2;
  const queryRange = ({ fromMs, untilMs }: TimeRange): Promise<PromqlResult | Refusal> =>
    port.over(query, { fromMs: untilMs - Math.floor((untilMs - fromMs) / stepMs) * stepMs, untilMs, stepMs });
  const [found, latency] = await Promise.all([
    requireComplete(port, [
      queryRange(before),
      queryRange(after),
      port.at(firstSamples, before.untilMs),
      ...(intervalMs > frequentMs ? [port.at(query, acrossMs), port.at(firstSamples, acrossMs)] : []),
    ]),
    readLatency(port, requestQueries(place, metrics, `${Math.max(60, seconds)}s`).latency, [before, after]),
  ]);
  if (isRefusal(found)) return found;
  const [earlier = [], later = [], first = [], across = [], firstAcross = []] = found;
  const points = (series: readonly Series[]): Traffic["after"] => toTrafficPoints(series, family, stepMs);
  const addFirstErrors = (all: Traffic["after"], counts: readonly Series[]): Traffic["after"] =>
    withFirstErrors(all, toTrafficPoints(counts, family, (1_000 * stepMs) / intervalMs)[0]);
  const lastMs = points(earlier).at(-1)?.atMs;
  if (lastMs === undefined) return null;
  const serving = earlier.filter(({ samples }) => samples.at(-1)?.[0] === lastMs).map(({ labels }) => labels.revision);
  const old = later.filter(({ labels }) => serving.includes(labels.revision));
  return {
    stepMs,
    spanMs: seconds * 1_000,
    before: addFirstErrors(points(earlier), first),
    after: points(later),
    across: addFirstErrors(points(across), firstAcross)[0] ?? null,
    ofOldPods: old.length < later.length ? points(old) : null,
    latency,
  };
}

/** Returns an upper bound, from how many samples a series has in a range, or null if no series has two. */
async function scrapeInterval(port: Prometheus, counter: string, atMs: number): Promise<number | null | Refusal> {
  const counts = await requireComplete(
    port,
    probedRanges.map((seconds) => port.at(`max(count_over_time(${counter}[${seconds}s]))`, atMs)),
  );
  if (isRefusal(counts)) return counts;
  const gaps = counts.map(([series]) => Math.max(0, (series?.samples[0]?.[1] ?? 0) - 1));
  const bound = Math.min(...probedRanges.map((seconds, index) => (seconds * 1_000) / (gaps[index] ?? 0)));
  return Number.isFinite(bound) ? bound : null;
}

async function readLatency(
  port: Prometheus,
  query: string | undefined,
  ranges: readonly TimeRange[],
): Promise<Traffic["latency"]> {
  const pending = query === undefined ? [] : ranges.map(({ untilMs }) => port.at(query, untilMs));
  const found = await requireComplete(port, pending);
  const values = isRefusal(found) ? [] : found.map(([series]) => series?.samples[0]?.[1]);
  const [before = Number.NaN, after = Number.NaN] = values;
  return Number.isFinite(before + after) ? { before, after } : null;
}
