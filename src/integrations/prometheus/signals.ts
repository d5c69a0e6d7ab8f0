// Derives diagnosis signals from a workload's metrics: more errors than usual, slow requests or CPU throttling.
import { checkOneCluster } from "../../core/config/cluster-scope.ts";
import type { Picture } from "../../core/messages/picture.ts";
import type { Signal, SignalPlace, Signals } from "../../core/ports/signals.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { type Unit, valueText } from "../../core/text/value-text.ts";
import { type Place, placeText } from "./place.ts";
import { buildPicture } from "./plot.ts";
import type { Prometheus } from "./port.ts";
import { requestQueries, requestSelectors } from "./requests.ts";
import { findRise, type Limits, type Rise } from "./rise.ts";
import type { Series } from "./series.ts";
import { findThreshold } from "./threshold.ts";
import { throttling } from "./throttling.ts";
import { trends } from "./trends.ts";

interface WatchedMetric {
  readonly metric: string;
  readonly title: string;
  readonly unit: Unit;
  readonly limits: Limits;
  readonly describe: (value: string) => string;
  /** Returns the share of requests that are affected. */
  readonly harmed: (value: number) => number;
}

/** Over 2 % of requests fail and three times as many as usual, or over 20 % whatever is usual. */
const errors: WatchedMetric = {
  metric: "errors",
  title: "failed requests",
  unit: "share",
  limits: { min: 0.02, surely: 0.2, needsBaseline: false },
  describe: (value) => `${value} of requests fail`,
  harmed: (value) => value,
};

/** The 95th percentile is over a quarter of a second and three times the usual one. */
const latency: WatchedMetric = {
  metric: "latency",
  title: "response time, 95th percentile",
  unit: "seconds",
  limits: { min: 0.25, surely: Number.POSITIVE_INFINITY, needsBaseline: true },
  describe: (value) => `One of 20 requests takes over ${value}`,
  harmed: () => 1 / 20,
};

/** The timeout for all queries together. A diagnosis continues without later answers. */
const timeoutMs = 2_000;
const stepMs = 120_000;

/** With few requests, a single failure is a large share and means nothing. */
const minAffectedRequests = 5;

export const signals = (port: Prometheus): Signals => ({
  trends: () => trends(port),
  async about({ namespace, ...signalPlace }) {
    if (namespace === null || signalPlace.workload === null) return [];
    const clusterRefusal = checkOneCluster(port.title, port.view);
    if (clusterRefusal !== null) return clusterRefusal;
    const [place, deadline] = [{ ...signalPlace, namespace }, AbortSignal.timeout(timeoutMs)];
    const [symptomSignals, throttled] = await Promise.all([
      findSymptoms(port, place, deadline),
      throttling(port, place, deadline),
    ]);
    if (isRefusal(symptomSignals)) return symptomSignals;
    // Symptoms are still reported if the throttling query failed.
    if (isRefusal(throttled)) return symptomSignals.length > 0 ? symptomSignals : throttled;
    return [...symptomSignals, ...throttled];
  },
});

async function findSymptoms(
  port: Prometheus,
  { namespace, workload, pods, fromMs, untilMs, zone }: SignalPlace & Place,
  deadline: AbortSignal,
): Promise<readonly Signal[] | Refusal> {
  const place = { namespace, workload, pods };
  // The time before `fromMs` is the baseline.
  const range = { fromMs: fromMs - 2 * (untilMs - fromMs), untilMs, stepMs };
  const metrics = await port.names(requestSelectors(place), range, deadline);
  if (isRefusal(metrics)) return metrics;
  const queries = requestQueries(place, metrics);
  const metricQueries = [
    ...(queries.errors === undefined ? [] : [{ of: errors, query: queries.errors }]),
    ...(queries.latency === undefined ? [] : [{ of: latency, query: queries.latency }]),
  ];
  const answers = await Promise.all(
    metricQueries.map(async (entry) => ({ ...entry, answer: await port.over(entry.query, range, deadline) })),
  );
  const risen: RisenMetric[] = [];
  for (const { of, query, answer } of answers) {
    if (isRefusal(answer)) return answer;
    const [series] = answer.series;
    const rise = series === undefined ? null : findRise(series.samples, { fromMs, untilMs, stepMs }, of.limits);
    if (series !== undefined && rise !== null) risen.push({ of, query, series, rise });
  }
  if (risen.length === 0) return [];
  const [rules, rate] = await Promise.all([
    port.rules(deadline),
    port.at(queries.rate ?? "vector(1)", untilMs, deadline),
  ]);
  const perSecond = isRefusal(rate) ? Number.POSITIVE_INFINITY : (rate.series[0]?.samples[0]?.[1] ?? 0);
  return risen
    .filter(({ of, rise }) => of.harmed(rise.value) * perSecond * 300 >= minAffectedRequests)
    .map((entry) => {
      const picture = pictureFor(entry, { place, fromMs, untilMs, zone });
      const bounds = isRefusal(rules) ? [] : findThreshold(rules, entry.query, place);
      return toSignal(entry, { ...picture, bounds, metric: entry.of.metric });
    });
}

interface RisenMetric {
  readonly of: WatchedMetric;
  readonly query: string;
  readonly series: Series;
  readonly rise: Rise;
}

const toSignal = ({ of, rise }: RisenMetric, picture: Picture): Signal => ({
  kind: "symptom",
  message: of.describe(valueText(rise.value, of.unit)),
  since: rise.since,
  on: null,
  picture,
  ...(of === latency ? { isSlow: true } : {}),
});

function pictureFor(
  { of, series }: RisenMetric,
  { place, ...range }: Pick<SignalPlace, "fromMs" | "untilMs" | "zone"> & { readonly place: Place },
): Picture {
  const shown = { ...series, samples: series.samples.filter(([at]) => at >= range.fromMs) };
  return buildPicture({
    ...range,
    stepMs,
    title: `${placeText(place)}: ${of.title}`,
    unit: of.unit,
    series: [shown],
    limits: [],
  });
}
