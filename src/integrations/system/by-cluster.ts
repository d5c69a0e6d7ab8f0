// Narrows a system's port to the cluster that each call is about, so that no caller can forget to.
import type { Gauge } from "../../core/ports/gauge.ts";
import type { Pages } from "../../core/ports/pages.ts";
import type { Signals } from "../../core/ports/signals.ts";
import type { AnySystem } from "./define.ts";

interface ClusterPorts {
  readonly gauge: Gauge | null;
  readonly signals: Signals | null;
  readonly pages: Pages | null;
}

/** `portForCluster(null)` is the port for all clusters of the server. */
export function portsByCluster(
  { gauge, signals, pages }: Pick<AnySystem, keyof ClusterPorts>,
  portForCluster: (cluster: string | null) => unknown,
): ClusterPorts {
  return {
    gauge:
      gauge === undefined
        ? null
        : {
            values: (query, atMs) => gauge(portForCluster(null)).values(query, atMs),
            served: (workload, range) => gauge(portForCluster(workload.cluster)).served(workload, range),
            traffic: (workload, query) => gauge(portForCluster(workload.cluster)).traffic(workload, query),
            neighbours: (workload, times) => gauge(portForCluster(workload.cluster)).neighbours(workload, times),
            containerUse: (query) => gauge(portForCluster(query.cluster)).containerUse(query),
            containerUseLine: (query) => gauge(portForCluster(query.cluster)).containerUseLine(query),
            errorPlot: (workload, range) => gauge(portForCluster(workload.cluster)).errorPlot(workload, range),
          },
    signals:
      signals === undefined
        ? null
        : {
            ...signals(portForCluster(null)),
            trends: (cluster) => signals(portForCluster(cluster)).trends?.(cluster),
            about: (place) => signals(portForCluster(place.cluster)).about(place),
          },
    pages: pages === undefined ? null : { about: (place) => pages(portForCluster(place.cluster)).about(place) },
  };
}
