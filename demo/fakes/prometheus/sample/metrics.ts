// The fake Prometheus's metrics of the sample shop, where a third of checkout's requests fail since its release.
import { containerSeries, otherContainers, ownerSeries } from "./containers.ts";
import type { Labels, SampleSeries } from "./promql.ts";

/** When checkout was broken; `untilMs` null: it still is. */
export interface SampleOutage {
  readonly fromMs: number;
  readonly untilMs: number | null;
  readonly galleryPercent?: number;
}

interface Service {
  readonly name: string;
  readonly pods: readonly string[];
  readonly perSecond: number;
  readonly memory: number;
}

const services: readonly Service[] = [
  {
    name: "checkout",
    perSecond: 40,
    memory: 1.9e8,
    pods: ["checkout-6d5f9c7b8d-x2x4q", "checkout-6d5f9c7b8d-kvt7m", "checkout-7c9d5f6b8b-h5z9w"],
  },
  { name: "payments", perSecond: 22, memory: 1.7e8, pods: ["payments-5f7d8c6b9c-tz6vn", "payments-5f7d8c6b9c-b2mjw"] },
  { name: "search", perSecond: 13, memory: 0.9e8, pods: ["search-849d7c5f6b-4xk2p"] },
];

const minute = 60;

/** Waves of different length, so that a course over time can be seen. */
const wave = (middle: number, index: number, height = 0.15) => {
  return (second: number) => middle * (1 + height * Math.sin(second / (600 * (index + 1))));
};

/** The outage ramps up over three minutes. It ends at once, so that the person who rolled back sees the effect. */
function outageAt(second: number, { fromMs, untilMs }: SampleOutage): number {
  if (untilMs !== null && second * 1_000 >= untilMs) return 0;
  return Math.min(1, Math.max(0, (second - fromMs / 1_000) / (3 * minute)));
}

const named = (name: string, labels: Labels, valueAt: SampleSeries["valueAt"]): SampleSeries => ({
  labels: { __name__: name, ...labels },
  valueAt,
});

export function metricsOf(trouble: SampleOutage): readonly SampleSeries[] {
  const shop = services.flatMap((service, index) => [
    named("up", { service: service.name, job: "shop" }, () => 1),
    named("process_resident_memory_bytes", { service: service.name, job: "shop" }, wave(service.memory, index)),
    ...requests(service, index, trouble),
    ...service.pods.flatMap((pod) => ofContainer(service, pod, { index, trouble })),
  ]);
  const others = otherContainers.flatMap(containerSeries);
  return [...shop, ...others, ...volumes(trouble), ...gallery(trouble.galleryPercent ?? 0)];
}

/** The cart's volumes have 10Gi. Each has this share in use when the outage begins, and gains 2 % a day. */
const volumes = ({ fromMs }: SampleOutage): readonly SampleSeries[] =>
  [0.91, 0.44, 0.38].flatMap((share, index) => {
    const [labels, size] = [{ namespace: "shop", persistentvolumeclaim: `data-cart-${index}` }, 10 * 2 ** 30];
    const days = (second: number): number => (second - fromMs / 1_000) / (24 * 60 * minute);
    const used = (second: number): number => size * Math.min(0.99, Math.max(0.05, share + 0.02 * days(second)));
    return [
      named("kubelet_volume_stats_used_bytes", labels, used),
      named("kubelet_volume_stats_available_bytes", labels, (second) => size - used(second)),
    ];
  });

/** The gallery's new version copes with a tenth of the traffic, and fails with more. */
function gallery(percent: number): readonly SampleSeries[] {
  if (percent === 0) return [];
  const labels = {
    reporter: "destination",
    destination_workload_namespace: "storefront",
    destination_workload: "gallery-v2",
  };
  const failed = (second: number): number => (percent > 10 ? 0.07 : 0.003) * (1 + 0.3 * Math.sin(second / 3));
  return [
    named("istio_requests_total", { ...labels, response_code: "200" }, (second) => 4 * percent * (1 - failed(second))),
    named("istio_requests_total", { ...labels, response_code: "503" }, (second) => 4 * percent * failed(second)),
  ];
}

function requests({ name, pods, perSecond }: Service, index: number, trouble: SampleOutage): readonly SampleSeries[] {
  const [pod = ""] = pods;
  const labels = { namespace: "shop", pod, service: name, job: "shop" };
  const all = wave(perSecond, index);
  const failed = (second: number): number => {
    const usual = 0.002 * (1 + 0.5 * Math.sin(second / 240));
    return usual + (name === "checkout" ? 0.31 * outageAt(second, trouble) : 0);
  };
  const mean = wave(0.04 + 0.01 * index, index + 1);
  return [
    named("http_requests_total", { ...labels, code: "200" }, (second) => all(second) * (1 - failed(second))),
    named("http_requests_total", { ...labels, code: "500" }, (second) => all(second) * failed(second)),
    ...[0.05, 0.1, 0.25, 0.5, 1, Number.POSITIVE_INFINITY].map((le) =>
      named(
        "http_request_duration_seconds_bucket",
        { ...labels, le: le === Number.POSITIVE_INFINITY ? "+Inf" : String(le) },
        (second) => all(second) * (1 - Math.exp(-le / mean(second))),
      ),
    ),
  ];
}

function ofContainer(
  { name, memory }: Service,
  pod: string,
  { index, trouble }: { readonly index: number; readonly trouble: SampleOutage },
): readonly SampleSeries[] {
  const labels = { namespace: "shop", pod, container: name };
  const running = { ...labels, image: `registry.acme.example/shop/${name}` };
  const isCrashing = pod.startsWith("checkout-7c9d5f6b8b");
  return [
    ownerSeries({ ...labels, owner: `ReplicaSet/${pod.slice(0, pod.lastIndexOf("-"))}` }),
    named("container_memory_working_set_bytes", running, wave(memory, index, 0.1)),
    named("container_cpu_usage_seconds_total", running, wave(0.18, index, 0.4)),
    named("container_cpu_cfs_throttled_periods_total", labels, wave(0.4, index)),
    named("container_cpu_cfs_periods_total", labels, () => 10),
    named("kube_pod_container_resource_limits", { ...labels, resource: "memory" }, () => 256 * 2 ** 20),
    named("kube_pod_container_resource_limits", { ...labels, resource: "cpu" }, () => 0.5),
    named("kube_pod_container_status_restarts_total", labels, (second) =>
      isCrashing ? Math.round(6 * outageAt(second, trouble)) : 0,
    ),
  ];
}
