// Starts kube-state-metrics for each cluster, and one Prometheus and Alertmanager for all, labelled as kube-prometheus-stack does.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { findAlertmanager } from "../../integrations/alertmanager/server.ts";
import { findPrometheus } from "../../integrations/prometheus/server.ts";
import type { Teardown } from "../../support/test-env.ts";
import { programsFor } from "../build.ts";
import { type Started, startProcess, tailsOf } from "../component-process.ts";
import { freePorts } from "../ports.ts";
import type { TestCluster } from "../test-cluster.ts";
import { until } from "../until.ts";
import { alertRules } from "./monitoring-rules.ts";

export interface MonitoredCluster {
  /** The value of the label `cluster`. */
  readonly label: string;
  /** Default: all. With other namespaces, one control plane can stand for two clusters. */
  readonly namespaces?: readonly string[];
  /** Default: true, as in the chart. Without it the object's labels become `exported_namespace` and `exported_pod`. */
  readonly honorLabels?: boolean;
  /** Default: true. Nodes are in no namespace, so only one of two clusters on a control plane should have them. */
  readonly hasNodes?: boolean;
}

export interface Monitoring {
  readonly prometheusUrl: string;
  readonly alertmanagerUrl: string;
  /** From now on Alertmanager sends every alert there, Watchdog too. */
  sendAlertsTo(url: string, token: string): Promise<void>;
}

const release = "kube-prometheus-stack";
const resources = "pods,deployments,statefulsets,daemonsets,jobs,cronjobs,horizontalpodautoscalers";

/** Resolves once Prometheus has scraped every cluster and Alertmanager has the Watchdog. */
export async function startMonitoring(
  t: Teardown,
  cluster: TestCluster,
  monitored: readonly MonitoredCluster[],
): Promise<Monitoring> {
  const say = (line: string) => process.stderr.write(`test bed: ${line}\n`);
  const built = await programsFor({ environment: process.env, say }, ["kube-state-metrics"]);
  const directory = mkdtempSync(join(tmpdir(), "countersign-monitoring-"));
  const started: Started[] = [];
  t.after(async () => {
    await Promise.all(started.map((one) => one.stop()));
    rmSync(directory, { recursive: true, force: true });
  });
  const start = async (name: string, program: string, args: readonly string[]) => {
    const logFile = join(directory, `${name}.log`);
    started.push(await startProcess({ name, program, args, logFile, environment: { PATH: "/usr/bin:/bin" } }));
  };
  const written = (name: string, content: object): string => {
    writeFileSync(join(directory, name), stringify(content), { mode: 0o600 });
    return join(directory, name);
  };
  const [prometheus, alertmanager, ...ports] = await freePorts(2 + 2 * monitored.length);
  for (const [index, { label, namespaces, hasNodes = true }] of monitored.entries())
    await start(`kube-state-metrics-${label}`, built.get("kube-state-metrics") ?? "", [
      `--kubeconfig=${cluster.kubeconfig("admin")}`,
      "--host=127.0.0.1",
      `--port=${ports[2 * index]}`,
      "--telemetry-host=127.0.0.1",
      `--telemetry-port=${ports[2 * index + 1]}`,
      `--resources=${resources}${hasNodes ? ",nodes" : ""}`,
      ...(namespaces === undefined ? [] : [`--namespaces=${namespaces.join()}`]),
    ]);
  await start("alertmanager", findAlertmanager(process.env), [
    `--config.file=${written("alertmanager.yml", routing([]))}`,
    `--storage.path=${join(directory, "alertmanager")}`,
    `--web.listen-address=127.0.0.1:${alertmanager}`,
    "--cluster.listen-address=",
  ]);
  const config = {
    global: {
      scrape_interval: "1s",
      evaluation_interval: "1s",
      external_labels: { prometheus: `monitoring/${release}-prometheus` },
    },
    rule_files: [written("rules.yml", alertRules)],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [`127.0.0.1:${alertmanager}`] }] }] },
    scrape_configs: monitored.map((one, index) => scrapeJob(one, `127.0.0.1:${ports[2 * index]}`)),
  };
  await start("prometheus", findPrometheus(process.env), [
    `--config.file=${written("prometheus.yml", config)}`,
    `--storage.tsdb.path=${join(directory, "prometheus")}`,
    `--web.listen-address=127.0.0.1:${prometheus}`,
    // An alert that fires before Prometheus has discovered Alertmanager is sent again after this time.
    "--rules.alert.resend-delay=2s",
  ]);
  const [prometheusUrl, alertmanagerUrl] = [`http://127.0.0.1:${prometheus}`, `http://127.0.0.1:${alertmanager}`];
  const hopeless = () => started.find((one) => one.ended() !== undefined)?.name.concat(" has ended");
  await until({ what: "the monitoring", withinMs: 120_000, everyMs: 500, hopeless }, async () => {
    const up = await (await fetch(`${prometheusUrl}/api/v1/query?query=sum(up)`)).text();
    const alerts = await (await fetch(`${alertmanagerUrl}/api/v2/alerts`)).text();
    return (up.includes(`,"${monitored.length}"]`) && alerts.includes("Watchdog")) || undefined;
  }).catch(async (error: unknown) => {
    throw new Error(`The monitoring did not start:\n${await tailsOf(started)}`, { cause: error });
  });
  return {
    prometheusUrl,
    alertmanagerUrl,
    async sendAlertsTo(url, token) {
      written("alertmanager.yml", routing([{ url, http_config: { authorization: { credentials: token } } }]));
      const answer = await fetch(`${alertmanagerUrl}/-/reload`, { method: "POST" });
      const text = await answer.text();
      if (!answer.ok) throw new Error(`Alertmanager did not take the webhook: ${text}`);
    },
  };
}

/** The labels that the Prometheus operator gives to the target of a ServiceMonitor. */
function scrapeJob({ label, honorLabels = true }: MonitoredCluster, target: string): object {
  const labels = {
    cluster: label,
    job: "kube-state-metrics",
    namespace: "monitoring",
    service: `${release}-kube-state-metrics`,
    pod: `${release}-kube-state-metrics-6d8f7c9b5-x2k4p`,
    container: "kube-state-metrics",
    endpoint: "http",
  };
  return {
    job_name: `serviceMonitor/monitoring/${release}-kube-state-metrics/${label}`,
    honor_labels: honorLabels,
    static_configs: [{ targets: [target], labels }],
  };
}

function routing(webhooks: readonly object[]): object {
  // A new receiver has been notified of nothing, so it gets all that fires.
  const name = webhooks.length === 0 ? "null" : "countersign";
  return {
    route: { receiver: name, group_by: ["namespace"], group_wait: "1s", group_interval: "1s", repeat_interval: "1h" },
    receivers: [{ name, webhook_configs: webhooks }],
  };
}
