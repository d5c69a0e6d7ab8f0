// Builds request rate, error and latency queries for the known families of HTTP metrics, from programs and meshes.
import { workloadInPod } from "../../kubernetes/pod-names.ts";
import { type Place, selector } from "./place.ts";
import { quote } from "./text.ts";

export interface Family {
  readonly counter: string;
  readonly buckets: string;
  /** The labels that may hold the status code. */
  readonly status: readonly string[];
  /** Selects the failed gRPC calls, whose HTTP status is 200. */
  readonly failedGrpc?: string;
  readonly isInMs?: true;
  /** Builds the selector, for a family whose labels differ from a pod's. */
  readonly where?: (place: Place, ...more: readonly string[]) => string;
  /** The label with the workload's name. If it is absent, the name is taken from the pod's name. */
  readonly by?: string;
}

export const grpcStatus = "grpc_response_status";
/** The codes that stand for a 5xx: UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE and DATA_LOSS. */
export const failedGrpcCodes: readonly string[] = ["2", "4", "12", "13", "14", "15"];

/** The first family that has metrics in the scope is used. */
const families: readonly Family[] = [
  {
    counter: "istio_requests_total",
    buckets: "istio_request_duration_milliseconds_bucket",
    isInMs: true,
    status: ["response_code"],
    failedGrpc: `${grpcStatus}=~"${failedGrpcCodes.join("|")}"`,
    by: "destination_workload",
    where: meshSelector,
  },
  {
    counter: "http_server_request_duration_seconds_count",
    buckets: "http_server_request_duration_seconds_bucket",
    status: ["http_response_status_code"],
  },
  {
    counter: "http_server_duration_milliseconds_count",
    buckets: "http_server_duration_milliseconds_bucket",
    status: ["http_status_code"],
    isInMs: true,
  },
  {
    counter: "http_server_requests_seconds_count",
    buckets: "http_server_requests_seconds_bucket",
    status: ["status"],
  },
  {
    counter: "http_requests_total",
    buckets: "http_request_duration_seconds_bucket",
    status: ["code", "status", "status_code"],
  },
];

function meshSelector({ namespace, workload, isInverted }: Place, ...more: readonly string[]): string {
  const baseMatchers = [
    'reporter="destination"',
    `destination_workload_namespace${isInverted ? "!=" : "="}${quote(namespace)}`,
  ];
  const workloadMatchers = workload === null ? [] : [`destination_workload=${quote(workload)}`];
  return `{${[...baseMatchers, ...workloadMatchers, ...more].join(",")}}`;
}

/** Returns, for each family, the selector of its metrics in a scope. */
export function requestSelectors(place: Place): readonly string[] {
  return families.map(({ counter, buckets, where = selector }) =>
    where(place, `__name__=~${quote(`${counter}|${buckets}`)}`),
  );
}

/** `metrics` lists the metric names that exist. */
export const familiesWithCounter = (metrics: readonly string[]): readonly Family[] =>
  families.filter(({ counter }) => metrics.includes(counter));

export interface RequestQueries {
  /** Requests a second. */
  readonly rate: string;
  /** The share of them that failed. */
  readonly errors: string;
  /** The 95th percentile of response times, in seconds. */
  readonly latency: string;
}

/** `metrics` lists the metric names that exist. Queries that need other metrics are left out. */
export function requestQueries(place: Place, metrics: readonly string[], window = "5m"): Partial<RequestQueries> {
  const [counterFamily] = familiesWithCounter(metrics);
  const latencyFamily = families.find(({ buckets }) => metrics.includes(buckets));
  return {
    ...(counterFamily && counterQueries(place, counterFamily, window)),
    ...(latencyFamily && { latency: latencyQuery(place, latencyFamily, window) }),
  };
}

/** For a namespace, each workload is shown separately. */
function counterQueries(place: Place, { counter, status, failedGrpc, where = selector, by }: Family, window: string) {
  // A series that fits several of the matchers counts once.
  const sum = (...anyOf: readonly string[]): string => {
    const selectors = anyOf.length === 0 ? [where(place)] : anyOf.map((matcher) => where(place, matcher));
    const rate = selectors.map((labels) => `rate(${counter}${labels}[${window}])`).join(" or ");
    return place.workload === null ? `sum by (${by ?? "workload"}) (${withWorkload(rate, by)})` : `sum(${rate})`;
  };
  // Without failures there is no failure series, so the share falls back to 0.
  const grpc = failedGrpc === undefined ? [] : [failedGrpc];
  const failed = [...status.map((label) => sum(`${label}=~"5.."`, ...grpc)), `0 * ${sum()}`].join(" or ");
  return { rate: sum(), errors: `(${failed}) / (${sum()} > 0)` };
}

function latencyQuery(place: Place, { buckets, isInMs, where = selector, by }: Family, window: string): string {
  const rate = `rate(${buckets}${where(place)}[${window}])`;
  const sum =
    place.workload === null ? `sum by (le, ${by ?? "workload"}) (${withWorkload(rate, by)})` : `sum by (le) (${rate})`;
  const seconds = `histogram_quantile(0.95, ${sum})`;
  return isInMs === true ? `${seconds} / 1000` : seconds;
}

export const withWorkload = (rate: string, by: string | undefined): string =>
  by === undefined ? `label_replace(${rate}, "workload", "$1", "pod", ${quote(workloadInPod)})` : rate;
