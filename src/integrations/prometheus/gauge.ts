// Reads a query's current values, and a workload's request and error figures, from Prometheus.
import { checkOneCluster } from "../../core/config/cluster-scope.ts";
import type { Gauge } from "../../core/ports/gauge.ts";
import { isRefusal, refuseValue } from "../../core/refusal.ts";
import { hourMs } from "../../core/time/duration.ts";
import { portForQuery } from "./in-view.ts";
import { readNeighbours } from "./neighbours.ts";
import { placeText, toPlace } from "./place.ts";
import { buildPicture } from "./plot.ts";
import type { Prometheus, PromqlResult } from "./port.ts";
import { requestQueries, requestSelectors } from "./requests.ts";
import { readTraffic } from "./traffic.ts";

/** This window holds two samples at Prometheus's default scrape interval of a minute. */
const recentSeconds = 150;

export function gauge(port: Prometheus): Gauge {
  return {
    async values(query, atMs) {
      const result = await portForQuery(port, query).at(query, atMs);
      if (isRefusal(result)) return result;
      if (result.series.some(({ samples }) => samples.length > 1))
        return refuseValue(
          query,
          `“${query}” gives several values for one series.`,
          "Put its range in a function such as max_over_time(…).",
        );
      // A native histogram has no number, and must not pass as within bounds.
      return result.series.map(({ samples }) => samples[0]?.[1] ?? Number.NaN);
    },
    async served(object, range) {
      const place = toPlace({ kind: "object", object });
      const seconds = Math.floor((range.untilMs - range.fromMs) / 1_000);
      if (place === null || seconds < 1) return null;
      const clusterRefusal = checkOneCluster(port.title, port.view);
      if (clusterRefusal !== null) return clusterRefusal;
      const metrics = await port.names(requestSelectors(place), range);
      if (isRefusal(metrics)) return metrics;
      const queries = requestQueries(place, metrics, `${seconds}s`);
      if (queries.rate === undefined || queries.errors === undefined) return null;
      const [all, failed] = await Promise.all([
        port.at(queries.rate, range.untilMs),
        port.at(queries.errors, range.untilMs),
      ]);
      if (isRefusal(all)) return all;
      if (isRefusal(failed)) return failed;
      // Metrics that stopped halfway still give a rate over the whole time.
      const { rate: recent = queries.rate } = requestQueries(place, metrics, `${recentSeconds}s`);
      const recentRate = seconds > recentSeconds ? await port.at(recent, range.untilMs) : all;
      if (isRefusal(recentRate)) return recentRate;
      if (Number.isNaN(completeValue(recentRate))) return null;
      const served = { count: completeValue(all) * seconds, errors: completeValue(failed) };
      return Object.values(served).every(Number.isFinite) ? served : null;
    },
    traffic: (object, query) => readTraffic(port, object, query),
    neighbours: (object, times, scope) => readNeighbours(port, object, { ...times, isInverted: scope !== undefined }),
    containerUse: async (query) => (await import("./container-use/read.ts")).readContainerUse(port, query),
    containerUseLine: async (query) => (await import("./container-use/read.ts")).readUseLine(port, query),
    async errorPlot(object, { zone, ...times }) {
      const place = toPlace({ kind: "object", object });
      if (place === null || checkOneCluster(port.title, port.view) !== null) return null;
      const metrics = await port.names(requestSelectors(place), times);
      const query = isRefusal(metrics) ? undefined : requestQueries(place, metrics, `${recentSeconds}s`).errors;
      const range = { ...times, stepMs: 15_000 * Math.ceil((times.untilMs - times.fromMs) / hourMs) };
      const found = query === undefined ? null : await port.over(query, range);
      if (found === null || isRefusal(found) || found.series.length === 0) return null;
      const title = `${placeText(place)}: failed requests`;
      return buildPicture({ ...range, zone, title, unit: "share", series: found.series, limits: [] });
    },
  };
}

const completeValue = ({ series, warnings }: PromqlResult): number =>
  (warnings.length === 0 ? series[0]?.samples[0]?.[1] : undefined) ?? Number.NaN;
