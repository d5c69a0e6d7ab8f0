// Parses a Prometheus alert from its usual labels and annotations.
import { clusterOfLabels } from "../config/cluster-scope.ts";
import type { ClusterScope } from "../config/covered-clusters.ts";
import type { FiredAlert } from "../records/alert.ts";
import { redact } from "../secrets/secrets.ts";
import { oneLine } from "../text/one-line.ts";
import { alertSubject, formatAlertObject, isDataSourceAlert } from "./subject.ts";

type Labels = Readonly<Record<string, string>>;

/** `senders` are the servers that may have sent the alert. */
export function parseFiredAlert(
  input: {
    readonly labels: Labels;
    readonly annotations: Labels;
    readonly since: number;
    readonly generatorUrl?: string;
    /** Grafana sends these links outside the annotations. */
    readonly dashboardUrl?: string;
    readonly panelUrl?: string;
  },
  senders: readonly ClusterScope[],
): FiredAlert {
  const { labels, annotations, since, generatorUrl = "", dashboardUrl = "", panelUrl = "" } = input;
  const { namedBy: _, ...subject } = alertSubject(labels);
  const panel = safeLink([panelUrl]);
  const query = URL.parse(generatorUrl, "http://prometheus")?.searchParams.get("g0.expr") ?? "";
  return {
    name: oneLine(labels.alertname || "An alert without a name", 100),
    ...readSummary(labels, annotations),
    severity: oneLine(labels.severity ?? "", 40).toLowerCase(),
    since,
    ...readCluster(labels, senders),
    ...subject,
    runbook: readLink(annotations, /^runbook/i),
    dashboard: readLink(annotations, /^(dashboard|grafana)/i) ?? safeLink([dashboardUrl]),
    ...(panel === null ? {} : { panel }),
    query: query === "" || query.length > 2_000 ? null : query,
  };
}

function readSummary({ alertname = "" }: Labels, annotations: Labels): Pick<FiredAlert, "summary" | "description"> {
  // These alerts keep their rule's annotations, although the problem described there was never measured.
  if (isDataSourceAlert(alertname))
    return { summary: `Grafana ${alertname === "DatasourceError" ? "could not run the query" : "got no data"}` };
  const summary = oneLine(annotations.summary || annotations.message || annotations.description || "", 300);
  const description = oneLine(redact(annotations.description ?? ""), 300);
  return description === "" || description === summary ? { summary } : { summary, description };
}

function readCluster(labels: Labels, senders: readonly ClusterScope[]): Pick<FiredAlert, "cluster" | "unknownCluster"> {
  const found = clusterOfLabels(senders, labels);
  if (typeof found === "string") return { cluster: found };
  const value = oneLine(found.value, 200).replaceAll(/[^\w.:/@-]/g, "?");
  return { cluster: null, unknownCluster: { label: found.label, value } };
}

/** Returns the title of the alert's incident. Without a workload it begins with the alert's name. */
export function alertTitle({ name, summary, workload, object }: FiredAlert): string {
  if (workload === null) return object ? `${name}: ${formatAlertObject(object)}` : name;
  return summary.includes(workload) ? summary : `${workload}: ${summary || name}`;
}

/** Formats an alert like `KubeNodeNotReady (node worker-17)`. */
export const formatAlert = ({ name, object }: Pick<FiredAlert, "name" | "object">): string =>
  object ? `${name} (${formatAlertObject(object)})` : name;

/**
 * kube-prometheus fires these alerts to show that alerting works, and to inhibit others. An alert of the same name that
 * names an object is a custom one.
 */
export const isHeartbeat = ({ name, object }: FiredAlert): boolean =>
  ["Watchdog", "DeadMansSwitch", "InfoInhibitor"].includes(name) && !object;

export const reportsNoTrouble = (alert: FiredAlert): boolean => alert.severity === "none" || isHeartbeat(alert);

function readLink(annotations: Labels, key: RegExp): string | null {
  return safeLink(Object.entries(annotations).flatMap(([name, value]) => (key.test(name) ? [value] : [])));
}

function safeLink(texts: readonly string[]): string | null {
  const urls = texts.flatMap((text) => URL.parse(text) ?? []);
  const isSafe = ({ protocol, username, password, href }: URL) =>
    /^https?:$/.test(protocol) && username + password === "" && href.length <= 2_000 && redact(href) === href;
  return urls.find(isSafe)?.href ?? null;
}
