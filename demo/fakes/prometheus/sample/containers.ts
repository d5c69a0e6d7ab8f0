// The series that the kubelet and kube-state-metrics have of a container, and the history of the sample's other pods.
import type { Labels, SampleSeries } from "./promql.ts";

export interface SampleContainer {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** The pod's controller, such as `ReplicaSet/checkout-6d5f9c7b8d`. */
  readonly owner: string;
  /** In bytes and in cores. */
  readonly memory: (second: number) => number;
  readonly cpu: (second: number) => number;
  /** By default it has always run. */
  readonly runs?: (second: number) => boolean;
  /** The share of periods in which it is throttled. */
  readonly throttled?: number;
  readonly memoryLimit?: number;
  readonly isKilled?: boolean;
  /** Tells its pod from another one of the same name. */
  readonly uid?: string;
  /** Further labels of the kubelet's series, such as the `id` that changes with each restart. */
  readonly labels?: Labels;
}

export const mebibyte = 2 ** 20;

export function ownerSeries({ namespace, pod, owner }: Pick<SampleContainer, "namespace" | "pod" | "owner">) {
  const [kind = "", name = ""] = owner.split("/");
  return {
    labels: { __name__: "kube_pod_owner", namespace, pod, owner_kind: kind, owner_name: name },
    valueAt: () => 1,
  };
}

export function containerSeries(sample: SampleContainer): readonly SampleSeries[] {
  const { namespace, pod, container, runs = () => true, throttled, memoryLimit, uid } = sample;
  const series = (name: string, labels: Labels, valueAt: (second: number) => number): SampleSeries => ({
    labels: { __name__: name, namespace, pod, container, ...labels },
    valueAt: (second) => (runs(second) ? valueAt(second) : null),
  });
  const [kubelet, state] = [{ image: container, ...sample.labels }, uid === undefined ? {} : { uid }];
  return [
    { labels: { ...ownerSeries(sample).labels, ...state }, valueAt: (second) => (runs(second) ? 1 : null) },
    series("container_memory_working_set_bytes", kubelet, sample.memory),
    series("container_cpu_usage_seconds_total", kubelet, sample.cpu),
    ...(throttled === undefined
      ? []
      : [
          series("container_cpu_cfs_periods_total", kubelet, () => 10),
          series("container_cpu_cfs_throttled_periods_total", kubelet, () => 10 * throttled),
        ]),
    ...(memoryLimit === undefined
      ? []
      : [series("kube_pod_container_resource_limits", { ...state, resource: "memory" }, () => memoryLimit)]),
    ...(sample.isKilled
      ? [series("kube_pod_container_status_last_terminated_reason", { ...state, reason: "OOMKilled" }, () => 1)]
      : []),
  ];
}

const day = 86_400;

/** Highest in the afternoon, and higher towards the weekend. */
const daily = (middle: number) => (second: number) =>
  middle *
  (1 - 0.2 * Math.cos((2 * Math.PI * (second - day / 8)) / day) + 0.08 * Math.sin((2 * Math.PI * second) / (7 * day)));

/** Cart has far more than it uses, recommendations about enough, and billing's invoices outgrows its limit. */
export const otherContainers: readonly SampleContainer[] = [
  ...["cart-0", "cart-1", "cart-2"].map((pod) => ({
    namespace: "shop",
    pod,
    container: "cart",
    owner: "StatefulSet/cart",
    memory: daily(140 * mebibyte),
    cpu: daily(0.03),
    memoryLimit: 512 * mebibyte,
  })),
  {
    namespace: "shop",
    pod: "recommendations-66b7f4d9c5-m8qwz",
    container: "recommendations",
    owner: "ReplicaSet/recommendations-66b7f4d9c5",
    memory: daily(80 * mebibyte),
    cpu: daily(0.07),
    memoryLimit: 128 * mebibyte,
  },
  {
    namespace: "billing",
    pod: "invoices-7d4b9f6c58-w2kxp",
    container: "invoices",
    owner: "ReplicaSet/invoices-7d4b9f6c58",
    memory: (second) => (120 + (135 * (second % day)) / day) * mebibyte,
    cpu: daily(0.04),
    memoryLimit: 256 * mebibyte,
    isKilled: true,
  },
];
