// Runs a real query on each source of logs, traces, metrics and alerts, and says which setting keeps the bot from its data.
import { type ClusterMatcher, narrowToCluster } from "../../core/config/cluster-scope.ts";
import type { ClusterScope } from "../../core/config/covered-clusters.ts";
import { defaultLabel } from "../../core/config/covered-clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { hourMs } from "../../core/time/duration.ts";
import type { Alertmanager } from "../../integrations/alertmanager/port.ts";
import type { Prometheus } from "../../integrations/prometheus/port.ts";
import { emptyLogQuery, isNamespaceName, type Logs } from "../../integrations/system/log-search.ts";
import type { OpenedInstance } from "../../integrations/system/open.ts";
import type { ListedSystem } from "../../integrations/system/over-nats.ts";
import type { Traces } from "../../integrations/system/trace-search.ts";
import { namespaceKey } from "../../integrations/system/trace-spans.ts";
import { checkLabelValues } from "./cluster-labels.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";

type Range = { readonly fromMs: number; readonly untilMs: number };

/** Returns null for a system of another kind. */
export async function checkSource(system: ListedSystem, opened: OpenedInstance, nowMs: number) {
  const range = { fromMs: nowMs - hourMs, untilMs: nowMs };
  if (opened.logs !== null) return checkLogs(opened, opened.logs, range);
  if (opened.traces !== null) return checkTraces(opened, opened.traces, range);
  if (system.name === "prometheus") return checkMetrics(opened, opened.port as Prometheus, nowMs);
  return system.name === "alertmanager" ? checkAlerts(opened, opened.port as Alertmanager) : null;
}

const failedFinding = ({ called }: OpenedInstance, { message, hint }: Refusal): Finding => fail(called, message, hint);
const distinctNonEmpty = (values: readonly string[]): readonly string[] =>
  [...new Set(values)].filter((value) => value !== "");

/** Names the setting that selects a server's data. The server accepts a wrong value, and just has no data for it. */
function settingHint({ system }: OpenedInstance): string {
  if (system === "elasticsearch") return "Check index and timeField";
  return system === "jaeger" || system === "zipkin" ? "Check url" : "Check tenant and url";
}

/** A quiet cluster may be missing from a sample, so each missing cluster is queried separately. */
async function withQuietClusters(
  scope: ClusterScope,
  sampled: readonly string[],
  hasData: (matcher: ClusterMatcher) => Promise<boolean>,
): Promise<readonly string[]> {
  const quiet = scope.clusters.map(async (cluster) => {
    const { matcher } = narrowToCluster(scope, cluster);
    const isMissing = matcher !== null && !matcher.values.some((value) => sampled.includes(value));
    return isMissing && (await hasData(matcher)) ? matcher.values.slice(0, 1) : [];
  });
  return distinctNonEmpty([...sampled, ...(await Promise.all(quiet)).flat()]);
}

async function checkLogs(opened: OpenedInstance, logs: Logs, range: Range): Promise<Finding> {
  const { called, clusterScope: scope } = opened;
  const sample = await logs.sample(range, scope.label);
  if (isRefusal(sample)) return failedFinding(opened, sample);
  const { found: lines, warnings } = sample;
  if (warnings.length > 0) return warn(called, warnings.join(" "), "Until then, search says so in each answer.");
  if (lines.length === 0)
    return warn(called, "It has no line of the last hour.", `${settingHint(opened)}, and that logs are sent there.`);
  const podLine = lines.find(({ namespace, pod }) => isNamespaceName(namespace) && pod !== "");
  if (podLine === undefined) {
    const key = lines.some(({ namespace }) => isNamespaceName(namespace)) ? "pod" : "namespace";
    return warn(called, `None of its newest lines names a ${key}.`, `Set fields.${key} to the field that does.`);
  }
  const searchResult = await logs.lines({ ...emptyLogQuery, ...range, namespace: podLine.namespace }, 1);
  if (isRefusal(searchResult)) return failedFinding(opened, searchResult);
  if (searchResult.found.length === 0)
    return warn(
      called,
      `It has lines of the namespace ${podLine.namespace}, but a search for them finds none.`,
      "Set fields.namespace to a field that can be searched.",
    );
  // If no cluster label is configured, the default label shows whether there are several clusters.
  const labelled = scope.label === null ? await logs.sample(range, defaultLabel) : sample;
  const sampled = isRefusal(labelled) ? [] : labelled.found.map(({ cluster }) => cluster);
  const values = await withQuietClusters(scope, sampled, async (cluster) => {
    const result = await logs.lines({ ...emptyLogQuery, ...range, cluster }, 1);
    return !isRefusal(result) && result.found.length > 0;
  });
  const namespaces = counted(distinctNonEmpty(lines.map(({ namespace }) => namespace)).length, "namespace");
  return checkLabelValues(opened, values) ?? ok(called, `Its newest lines are of ${namespaces}.`);
}

/** Some services run outside Kubernetes, so several are sampled. */
const sampledServices = 5;

async function checkTraces(opened: OpenedInstance, traces: Traces, range: Range): Promise<Finding> {
  const { called, clusterScope: scope } = opened;
  const all = await traces.services(range);
  if (isRefusal(all)) return failedFinding(opened, all);
  const services = all.slice(0, sampledServices);
  const samples = await Promise.all(services.map((service) => traces.sample(service, range)));
  const refusal = samples.find((sample) => isRefusal(sample));
  if (refusal !== undefined) return failedFinding(opened, refusal);
  const spans = samples.flatMap((sample) => (isRefusal(sample) ? [] : sample));
  if (spans.length === 0) {
    const message = `It has no trace of the last hour${all.length > services.length ? ` of ${services.join(", ")}` : ""}.`;
    return warn(called, message, `${settingHint(opened)}, and that traces are sent there.`);
  }
  if (spans.every(({ attribute }) => attribute(namespaceKey) === ""))
    return warn(
      called,
      `Its newest spans have no attribute ${namespaceKey}, so traces -n NAMESPACE finds none.`,
      "Add the processor k8sattributes to the OpenTelemetry Collector.",
    );
  const sampled = spans.map(({ attribute }) => attribute(scope.label ?? defaultLabel));
  const values = await withQuietClusters(scope, sampled, async (cluster) => {
    const queries = services.map((service) => ({ ...range, service, operation: null, namespace: null, cluster }));
    const found = await Promise.all(queries.map((query) => traces.find(query, 1)));
    return found.some((result) => !isRefusal(result) && result.failed.length + result.slow.length > 0);
  });
  return checkLabelValues(opened, values) ?? ok(called, `It has traces of ${counted(all.length, "service")}.`);
}

const requiredMetrics = [
  { metric: "container_memory_working_set_bytes", from: "the kubelets' cAdvisor", lacks: "cpu and memory" },
  { metric: "kube_pod_container_status_restarts_total", from: "kube-state-metrics", lacks: "restarts" },
] as const;
/** Where the namespace ends up when a scrape job does not honor labels, or renames them. */
const otherNamespaceLabels = ["exported_namespace", "kubernetes_namespace", "k8s_namespace_name", "namespace_name"];

async function checkMetrics(opened: OpenedInstance, prometheus: Prometheus, nowMs: number): Promise<Finding> {
  const { called } = opened;
  const labelsOf = async (query: string) => {
    const result = await prometheus.at(query, nowMs);
    return isRefusal(result) ? result : result.series.map(({ labels }) => labels);
  };
  for (const { metric, from, lacks } of requiredMetrics) {
    const groups = await labelsOf(`sum by (namespace, ${otherNamespaceLabels.join(", ")}) (${metric})`);
    if (isRefusal(groups)) return failedFinding(opened, groups);
    const up = groups.length === 0 ? await labelsOf("sum(up)") : groups;
    if (!isRefusal(up) && up.length === 0)
      return warn(
        called,
        `It has neither ${metric} nor up.`,
        `${settingHint(opened)}, and that metrics are sent there.`,
      );
    if (groups.length === 0)
      return warn(called, `It has no ${metric}, so metrics finds no ${lacks}.`, `Let it scrape ${from}.`);
    const count = (label: string): number => distinctNonEmpty(groups.map((labels) => labels[label] ?? "")).length;
    const namespaceLabel = otherNamespaceLabels.find((label) => count(label) > count("namespace"));
    if (namespaceLabel !== undefined)
      return warn(
        called,
        `Its ${metric} has the pods' namespace in the label ${namespaceLabel}, and the bot reads the label namespace.`,
        namespaceLabel === "exported_namespace"
          ? `Set honor_labels: true in the job that scrapes ${from}.`
          : `Relabel ${namespaceLabel} to namespace in the job that scrapes ${from}.`,
      );
    const podSeries = await labelsOf(`sum(${metric}{namespace!="",pod!=""})`);
    if (isRefusal(podSeries)) return failedFinding(opened, podSeries);
    if (podSeries.length === 0)
      return warn(
        called,
        `Its ${metric} lacks the label namespace or pod, so metrics finds no ${lacks}.`,
        `Keep both labels in the job that scrapes ${from}.`,
      );
  }
  return ok(called, "It has the metrics of pods.");
}

async function checkAlerts(opened: OpenedInstance, alertmanager: Alertmanager): Promise<Finding> {
  const { called, clusterScope: scope } = opened;
  const alerts = await alertmanager.alerts([]);
  if (isRefusal(alerts)) return failedFinding(opened, alerts);
  if (alerts.length === 0) return ok(called, "It has no alert now, so their labels are not checked.");
  const valuesOf = (label: string) => distinctNonEmpty(alerts.map(({ labels }) => labels[label] ?? ""));
  const label = scope.label ?? defaultLabel;
  const values = valuesOf(label);
  if (values.length === 0 && scope.clusters.length > 1)
    return warn(
      called,
      `None of its alerts has the label ${label}, so their cluster is unknown.`,
      "Correct clusterLabel, or add the label to Prometheus's external_labels.",
    );
  // A cluster without alerts is fine, so only values that name no cluster are reported.
  const unknown = values.filter((value) => !Object.hasOwn(scope.aliases, value) && !scope.known.includes(value));
  if (unknown.length > 0 && unknown.length === values.length)
    return warn(
      called,
      `The label ${label} of its alerts names no configured cluster: ${unknown.slice(0, 10).join(", ")}.`,
      "Add the right value to clusterAliases.",
    );
  const namespaceLabel = otherNamespaceLabels.slice(1).find((name) => valuesOf(name).length > 0);
  if (namespaceLabel !== undefined && valuesOf("namespace").length === 0)
    return warn(
      called,
      `Its alerts have their namespace in the label ${namespaceLabel}, and the bot reads the label namespace.`,
      `Copy ${namespaceLabel} to namespace in Prometheus's alert_relabel_configs.`,
    );
  return ok(called, `It has ${counted(alerts.length, "alert")}.`);
}
