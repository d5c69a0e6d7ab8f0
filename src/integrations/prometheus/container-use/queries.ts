// Builds the PromQL for the past use of a namespace's containers. Prometheus groups it by workload, so an answer
// does not grow with the number of pods. The figures are those of Robusta's KRR (github.com/robusta-dev/krr).
import { valuesPattern } from "../../../core/config/cluster-scope.ts";
import type { ComputeResource, UseFigures } from "../../../core/ports/container-use.ts";
import { dayMs, minuteMs } from "../../../core/time/duration.ts";
import { selector } from "../place.ts";
import { quote } from "../text.ts";

export const memoryMetric = "container_memory_working_set_bytes";
export const cpuMetric = "container_cpu_usage_seconds_total";
export const ownerMetric = "kube_pod_owner";

export interface PodScope {
  readonly namespace: string;
  readonly namePrefixes?: readonly string[] | undefined;
}

/** A generated pod name keeps 58 characters of its owner's (apiserver pkg/storage/names). */
const maxPrefixLength = 58;
/** The hash in a ReplicaSet's name, and the scheduled minute in a Job's. */
const templateHash = "[bcdfghjklmnpqrstvwxz2456789]{5,10}";
const scheduledMinute = "[0-9]{8,}";
const cronJobPod = quote(`.+-${scheduledMinute}-.+`);
/** Two weeks in steps of five minutes. Prometheus loads 50 million samples by default: 12,000 containers of these. */
const maxCpuSteps = 4_032;
/** The kubelet also reports each pod as a whole, and its pause container. */
const realContainers = ['container!=""', 'container!="POD"'];

const seconds = (ms: number): string => `${Math.ceil(ms / 1_000)}s`;

export function podSelector({ namespace, namePrefixes }: PodScope, ...more: readonly string[]): string {
  const prefixes = namePrefixes?.map((name) => name.slice(0, maxPrefixLength));
  const pods = prefixes === undefined ? null : `(${valuesPattern(prefixes)}).*`;
  return selector({ namespace, workload: null, pods }, ...more);
}

const containers = (metric: string, scope: PodScope, ...more: readonly string[]): string =>
  `${metric}${podSelector(scope, ...realContainers, ...more)}`;

const workloadInOwnerName = {
  ReplicaSet: `(.+)-${templateHash}`,
  "StatefulSet|DaemonSet": "(.+)",
  Job: `(.+)-${scheduledMinute}`,
};

/** Adds each pod's `owner_kind` and `workload`. Without `range`, it takes the pods of that moment. */
function withWorkload(byPod: string, scope: PodScope, range: string | null): string {
  const owners = Object.entries(workloadInOwnerName).map(([kinds, pattern]) => {
    const series = `${ownerMetric}${podSelector(scope, `owner_kind=~"${kinds}"`)}`;
    const seen = range === null ? series : `max_over_time(${series}[${range}])`;
    return `label_replace(${seen},"workload","$1","owner_name","${pattern}")`;
  });
  // A join fails if a pod has two series, as it has with two replicas of kube-state-metrics.
  const onePerPod = `topk by (pod) (1,max by (pod,owner_kind,workload) (${owners.join(" or ")}))`;
  return `(${byPod}) * on (pod) group_left (owner_kind,workload) ${onePerPod}`;
}

/** The highest, never the sum: a restart or a second scrape job gives one container several series. */
const perPod = (query: string): string => `max by (pod,container) (${query})`;
const perWorkload = "by (figure,owner_kind,workload,container)";
const named = (figure: keyof UseFigures, query: string): string =>
  `label_replace(${query},"figure","${figure}","figure","")`;

function highest(scope: PodScope, range: string, figures: Partial<Record<keyof UseFigures, string>>): string {
  const all = Object.entries(figures).map(([figure, query]) => named(figure as keyof UseFigures, perPod(query)));
  return `max ${perWorkload} (${withWorkload(all.join(" or "), scope, range)})`;
}

function memoryQuery(scope: PodScope, range: string): string {
  // The uid tells a StatefulSet's pod from its successor, which may have another limit.
  const seen = (names: readonly string[], matcher: string): string => {
    const metrics = names.flatMap((name) => [`kube_pod_container_${name}`, `kube_pod_init_container_${name}`]);
    const series = metrics.map((metric) => `max_over_time(${metric}${podSelector(scope, matcher)}[${range}])`);
    return `max by (pod,uid,container) (${series.join(" or ")})`;
  };
  const killed = `(${seen(["status_last_terminated_reason", "status_terminated_reason"], 'reason="OOMKilled"')} > 0)`;
  return highest(scope, range, {
    memoryPeak: `max_over_time(${containers(memoryMetric, scope)}[${range}])`,
    killedAt: `${seen(["resource_limits"], 'resource="memory"')} * ${killed} or ${killed} * 0`,
  });
}

function cpuQuery(scope: PodScope, periodMs: number): string {
  const [range, step] = [seconds(periodMs), seconds(Math.max(5 * minuteMs, periodMs / maxCpuSteps))];
  const percentile = (rate: string): string => `quantile_over_time(0.95,${rate}[${range}:${step}])`;
  const services = containers(cpuMetric, scope, `pod!~${cronJobPod}`);
  // In a container that ran for under three hours, the percentile would be the burst of its start.
  const ofServices = `${percentile(`rate(${services}[${step}])`)} and count_over_time(${services}[${range}:1h]) > 3`;
  // A mean over five minutes would understate a run of one minute.
  const ofCronJobs = percentile(`irate(${containers(cpuMetric, scope, `pod=~${cronJobPod}`)}[${step}])`);
  const periods = (which: string): string => containers(`container_cpu_cfs_${which}_total`, scope);
  const lastDay = (which: string): string => `rate(${periods(which)}[${seconds(Math.min(dayMs, periodMs))}])`;
  // A container that has ended may have had another limit.
  const stillRuns = `${periods("periods")} and ${periods("periods")} offset 3h`;
  return highest(scope, range, {
    cpu: `${ofServices} or ${ofCronJobs}`,
    throttled: `${lastDay("throttled_periods")} / (${lastDay("periods")} > 0) and ${stillRuns}`,
  });
}

function coverageQuery(scope: PodScope, range: string): string {
  const running = `max ${perWorkload} (${withWorkload(perPod(containers(memoryMetric, scope)), scope, null)})`;
  const samples = `count_over_time(${containers(memoryMetric, scope, `pod=~${cronJobPod}`)}[${range}])`;
  const runs = `count ${perWorkload} (${withWorkload(`${perPod(samples)} > 2`, scope, range)})`;
  return `${named("hours", `count_over_time((${running})[${range}:1h])`)} or ${named("runs", runs)}`;
}

/** Each series of their answers is one figure of one container, named by its label `figure`. */
export function useQueries(scope: PodScope, periodMs: number): readonly string[] {
  const range = seconds(periodMs);
  return [memoryQuery(scope, range), cpuQuery(scope, periodMs), coverageQuery(scope, range)];
}

/** For a range query. Each point is the highest value of its step, so that no peak is lost. */
export function useLineQuery(
  scope: PodScope,
  { container, resource, stepMs }: { container: string; resource: ComputeResource; stepMs: number },
): string {
  const [step, only] = [seconds(stepMs), `container=${quote(container)}`];
  const peaks =
    resource === "memory"
      ? `max_over_time(${containers(memoryMetric, scope, only)}[${step}])`
      : `max_over_time(rate(${containers(cpuMetric, scope, only)}[5m])[${step}:5m])`;
  return `max by (owner_kind,workload) (${withWorkload(perPod(peaks), scope, step)})`;
}
