// The scrape targets and rules of the fake Prometheus.
import type { SampleOutage } from "./metrics.ts";

const target = (job: string, instance: string, lastError = "") => ({
  labels: { job, instance },
  scrapePool: job,
  scrapeUrl: `http://${instance}/metrics`,
  lastError,
  health: lastError === "" ? "up" : "down",
});

export function targets(nowMs: number): unknown {
  const lastScrape = new Date(nowMs - 9_000).toISOString();
  const all = [
    ...["10.0.1.11:8080", "10.0.1.12:8080", "10.0.2.7:8080"].map((instance) => target("shop", instance)),
    target("kubelet", "10.0.0.4:10250"),
    target("kubelet", "10.0.0.5:10250"),
    target("postgres", "10.0.3.2:9187", 'Get "http://10.0.3.2:9187/metrics": context deadline exceeded'),
  ];
  return { activeTargets: all.map((one) => ({ ...one, lastScrape })), droppedTargets: [] };
}

const requests = (more = "") => `sum(rate(http_requests_total{namespace="shop",service="checkout"${more}}[5m]))`;

export function rules({ untilMs }: SampleOutage): unknown {
  const ok = { health: "ok", lastError: "", labels: {}, annotations: {} };
  const alert = (name: string, query: string, severity: string, state: string) => ({
    ...ok,
    type: "alerting",
    name,
    query,
    state,
    labels: { severity },
    duration: 300,
  });
  return {
    groups: [
      {
        name: "shop",
        rules: [
          alert(
            ...(["HighErrorRate", `${requests(',code=~"5.."')} / ${requests()} > 0.05`, "critical"] as const),
            untilMs === null ? "firing" : "inactive",
          ),
          alert(
            "DiskFilling",
            "predict_linear(kubelet_volume_stats_available_bytes[6h], 86400) < 0",
            "warning",
            "firing",
          ),
          {
            ...ok,
            type: "recording",
            name: "service:http_requests:rate5m",
            health: "err",
            query: "sum by (service) (rate(http_requests_total[5m])) * on (service) group_left (team) service_team",
            lastError: 'found duplicate series for the match group {service="search"} on the right hand-side',
          },
        ],
      },
    ],
  };
}
