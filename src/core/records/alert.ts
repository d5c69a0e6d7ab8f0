// Parses a Prometheus alert from its usual labels and annotations.
import { type ClusterScope, clusterOfLabels, type UnknownCluster } from "../config/cluster-scope.ts";
import { redact } from "../secrets/secrets.ts";
import { oneLine } from "../text/one-line.ts";

type Labels = Readonly<Record<string, string>>;

export interface FiredAlert {
  readonly name: string;
  readonly summary: string;
  /** The label, in lower case. */
  readonly severity: string;
  readonly since: number;
  /** A configured cluster; null where that is unknown. */
  readonly cluster: string | null;
  /** Why it is unknown. */
  readonly unknownCluster?: UnknownCluster;
  readonly namespace: string | null;
  readonly workload: string | null;
  readonly runbook: string | null;
  readonly dashboard: string | null;
  /** The rule's expression. */
  readonly query: string | null;
}

/** An alert as the webhook delivers it. */
export interface SentAlert {
  /** Fingerprint and start time. */
  readonly key: string;
  readonly isFiring: boolean;
  readonly alert: FiredAlert;
  /** A hash of the delivery's group key, and whether Alertmanager left alerts of the group out. */
  readonly group?: { readonly key: string; readonly isTruncated: boolean };
}

export const fingerprintOf = ({ key }: Pick<SentAlert, "key">): string => key.split("@")[0] ?? "";
export const startOf = ({ key }: Pick<SentAlert, "key">): number => Number(key.split("@")[1]);

/** `senders`: the servers that it may come from. */
export function firedAlert(
  of: {
    readonly labels: Labels;
    readonly annotations: Labels;
    readonly since: number;
    readonly generatorUrl?: string;
  },
  senders: readonly ClusterScope[],
): FiredAlert {
  const { labels, annotations, since, generatorUrl = "" } = of;
  const query = URL.parse(generatorUrl, "http://prometheus")?.searchParams.get("g0.expr") ?? "";
  return {
    name: oneLine(labels.alertname || "An alert without a name", 100),
    summary: oneLine(annotations.summary || annotations.message || annotations.description || "", 300),
    severity: oneLine(labels.severity ?? "", 40).toLowerCase(),
    since,
    ...clusterIn(labels, senders),
    namespace: nameIn(labels, ["exported_namespace", "namespace", "kubernetes_namespace"]),
    workload: workloadIn(labels),
    runbook: linkIn(annotations, /^runbook/i),
    dashboard: linkIn(annotations, /^(dashboard|grafana)/i),
    query: query === "" || query.length > 2_000 ? null : query,
  };
}

function clusterIn(labels: Labels, senders: readonly ClusterScope[]): Pick<FiredAlert, "cluster" | "unknownCluster"> {
  const found = clusterOfLabels(senders, labels);
  if (typeof found === "string") return { cluster: found };
  const value = oneLine(found.value, 200).replaceAll(/[^\w.:/@-]/g, "?");
  return { cluster: null, unknownCluster: { label: found.label, value } };
}

/**
 * Returns the title of the alert's incident. Without a workload it is the alert's name, so that alerts of that name
 * share an incident.
 */
export function alertTitle({ name, summary, workload }: FiredAlert): string {
  if (workload === null) return name;
  return summary.includes(workload) ? summary : `${workload}: ${summary || name}`;
}

/** These export the metrics of others: `service` and `app` then name the exporter. */
const exporter = /kube-state-metrics|kubelet|cadvisor|node-exporter/;

/** What a controller adds to the name of a pod. Kubernetes generates no vowels. */
const podSuffix = /(-[bcdfghj-np-tv-xz0-9]{6,10})?-[bcdfghj-np-tv-xz2-9]{5}$|-\d+$/;

function workloadIn(labels: Labels): string | null {
  const candidates = [
    nameIn(labels, ["exported_service", "service"]),
    nameIn(labels, ["app", "app_kubernetes_io_name"]),
    nameIn(labels, ["exported_pod", "pod"])?.replace(podSuffix, "") ?? null,
    nameIn(labels, ["job"]),
  ];
  const owner = nameIn(labels, ["deployment", "statefulset", "daemonset", "cronjob", "workload"]);
  return owner ?? candidates.find((name) => name !== null && !exporter.test(name)) ?? null;
}

/** Accepts only valid Kubernetes names, because the value becomes part of commands. */
function nameIn(labels: Labels, keys: readonly string[]): string | null {
  return (
    keys.map((key) => (labels[key] ?? "").toLowerCase()).find((name) => /^[a-z0-9][a-z0-9._-]{0,252}$/.test(name)) ??
    null
  );
}

function linkIn(annotations: Labels, key: RegExp): string | null {
  const urls = Object.entries(annotations).flatMap(([name, value]) => (key.test(name) ? (URL.parse(value) ?? []) : []));
  const isSafe = ({ protocol, username, password, href }: URL) =>
    /^https?:$/.test(protocol) && username + password === "" && href.length <= 2_000 && redact(href) === href;
  return urls.find(isSafe)?.href ?? null;
}
