// Finds the subject of an alert.
// Prometheus adds the labels of the exporter that it scraped, and those are not the subject. Sources: the rules of
// kube-prometheus, the metrics of kube-state-metrics, and the labels of GKE, Grafana and OpenTelemetry.
import type { AlertObject } from "../records/alert.ts";
import { redact } from "../secrets/secrets.ts";
import { oneLine } from "../text/one-line.ts";

type Labels = Readonly<Record<string, string>>;

export interface AlertSubject {
  /** It is null if the alert is about the whole namespace or the cluster. */
  readonly object: AlertObject | null;
  readonly namespace: string | null;
  /** The workload or service that the object belongs to. A valid Kubernetes name, because it becomes part of commands. */
  readonly workload: string | null;
  /** The `namespace` label, if it only names the exporter's namespace. */
  readonly exporterNamespace?: string;
  /** The labels that name the object and its namespace. */
  readonly namedBy: readonly string[];
}

/** Subjects that are not cluster objects. `Workload` means that the labels don't give the kind. */
const otherKinds = ["Workload", "Address", "Host", "Component", "Rule"];
export const isClusterObject = ({ kind }: AlertObject): boolean => !otherKinds.includes(kind);

/** These exporters report on other workloads. */
const exporters =
  /kube-state-metrics|kubelet|cadvisor|node[-_]?exporter|windows[-_]exporter|blackbox|pushgateway|x509-certificate/;
/** These exporters report on a server outside their own pod. */
const serverExporters =
  /(^|-)(prometheus-[a-z]+|postgres(ql)?|mysqld?|redis|kafka|mongodb|elasticsearch|rabbitmq|memcached|snmp)[-_]exporter/;
/** These controllers report on the objects that they manage, and also on themselves. */
const controllers =
  /argo-?cd|argo-rollouts|cert-?manager|external-secrets|ingress-nginx|nginx-ingress|keda|velero|(source|kustomize|helm)-controller/;
const controlPlane = /(?:^|\/)(?:kube-)?(apiserver|scheduler|controller-manager|proxy|etcd)$/;
/** The jobs of Prometheus's own chart, each of which scrapes many workloads. */
const sharedJob = /^kubernetes-(pods|services?|nodes|apiservers)/;

/** The suffix that a controller adds to a pod's name. Kubernetes generates no vowels. */
const podSuffix = /(-[bcdfghj-np-tv-xz0-9]{6,10})?-[bcdfghj-np-tv-xz2-9]{5}$|-\d+$/;
const unchanged = (name: string): string => name;

/** Kinds that have their own label, each with a way to derive the workload's name. The first match wins. */
const labelledKinds: readonly (readonly [kind: string, label: string, workload?: (name: string) => string])[] = [
  ["HorizontalPodAutoscaler", "horizontalpodautoscaler", (name) => name.replace(/^keda-hpa-|-hpa$/, "")],
  ["HorizontalPodAutoscaler", "hpa", (name) => name.replace(/^keda-hpa-|-hpa$/, "")],
  ["PodDisruptionBudget", "poddisruptionbudget", (name) => name.replace(/-pdb$/, "")],
  ["PersistentVolumeClaim", "persistentvolumeclaim"],
  ["PersistentVolume", "persistentvolume"],
  // A CronJob names its Jobs after the minute of their start.
  ["Job", "job_name", (name) => name.replace(/-\d{8,10}$/, "")],
  ["Deployment", "deployment", unchanged],
  ["StatefulSet", "statefulset", unchanged],
  ["DaemonSet", "daemonset", unchanged],
  ["CronJob", "cronjob", unchanged],
  ["Rollout", "rollout", unchanged],
  ["ReplicaSet", "replicaset", (name) => name.replace(/-[bcdfghj-np-tv-xz2-9]{6,10}$/, "")],
  ["ResourceQuota", "resourcequota"],
  ["Ingress", "ingress"],
  ["ScaledObject", "scaledobject"],
  ["Secret", "secret_name"],
];

/** Kinds whose name is in the label `name`. The pattern matches the controller or the alert's name. */
const namedKinds: readonly (readonly [kind: string, by: RegExp])[] = [
  ["APIService", /kubeaggregatedapi|aggregatedapi/],
  ["ApplicationSet", /applicationset|appset/],
  ["Rollout", /rollout/],
  ["Application", /argo-?cd|argoapp/],
  ["ExternalSecret", /external-?secret/],
  ["Certificate", /cert-?manager|certificate/],
];

interface FoundObject {
  readonly label: string;
  readonly name: string;
}
type NamedObject = FoundObject & { readonly kind: string; readonly workload?: string | undefined };

/** Reads labels by their plain names, whichever collector wrote them. */
class LabelReader {
  readonly #labels = new Map<string, FoundObject>();

  constructor(labels: Labels) {
    for (const [label, name] of Object.entries(labels))
      if (name !== "") this.#labels.set(plainLabel(label), { label, name });
  }

  text(key: string): string {
    return this.#labels.get(key)?.name ?? "";
  }

  /** Without `honorLabels`, Prometheus renames a metric's own label to `exported_…`, so that one comes first. */
  all(...keys: readonly string[]): readonly FoundObject[] {
    return keys
      .flatMap((key) => [`exported_${key}`, key, `k8s_${key}_name`, `kubernetes_${key}`, `kubernetes_${key}_name`])
      .flatMap((key) => this.#labels.get(key) ?? []);
  }

  /** Like `all`, but returns only valid Kubernetes names. */
  names(...keys: readonly string[]): readonly FoundObject[] {
    return this.all(...keys)
      .map(({ label, name }) => ({ label, name: name.toLowerCase() }))
      .filter(({ name }) => /^[a-z0-9][a-z0-9._-]{0,252}$/.test(name));
  }
}

/** Grafana passes on `resource.label.pod_name` and `k8s.pod.name` unchanged from its data source. */
const plainLabel = (label: string): string =>
  label
    .toLowerCase()
    .replaceAll(".", "_")
    .replace(/^(resource_labels?|metadata_system(_labels)?)_/, "");

export function alertSubject(labels: Labels): AlertSubject {
  const read = new LabelReader(labels);
  const subject = findObject(read);
  const [namespace] = read.names(
    ...(subject?.kind === "Secret" ? ["secret_namespace"] : []),
    "namespace",
    "namespace_name",
    "destination_workload_namespace",
  );
  const object = subject === null ? null : { kind: subject.kind, name: subject.name };
  const namedBy = subject === null ? [] : [subject.label];
  const workload = subject === null ? null : workloadName(subject, read);
  if (namespace === undefined) return { object, namespace: null, workload, namedBy };
  if (subject !== null && workload === null && isOutsideNamespaces(subject, read))
    return { object, namespace: null, workload, exporterNamespace: namespace.name, namedBy };
  return { object, namespace: namespace.name, workload, namedBy: [namespace.label, ...namedBy] };
}

/** A Probe gives its own namespace to what it probes. A ServiceMonitor gives the exporter's, with its service and pod. */
function isOutsideNamespaces({ kind }: NamedObject, read: LabelReader): boolean {
  if (kind === "Node" || kind === "Host") return isMachineAlert(read) || exporters.test(findScrapeTarget(read));
  if (kind !== "Address") return ["PersistentVolume", "APIService", "Component"].includes(kind);
  return read.text("exported_namespace") === "" && /blackbox/.test(`${read.text("service")} ${read.text("pod")}`);
}

function findObject(read: LabelReader): NamedObject | null {
  const alert = read.text("alertname");
  const [rule] = read.all("rulename");
  // These alerts carry their rule's labels, but report nothing about the rule's subject.
  if (isDataSourceAlert(alert)) return rule === undefined ? null : { ...redactAddress(rule), kind: "Rule" };
  // In these alerts the exporter itself is failing.
  const [target] = alert === "TargetDown" ? read.names("service", "job") : [];
  if (target !== undefined) return { ...target, kind: "Service", workload: target.name };
  const byKind = findByKindLabel(read) ?? findByNameLabel(read);
  // A Probe may find its addresses in Ingresses.
  if (byKind !== null && byKind.kind !== "Ingress") return byKind;
  const outside =
    findProbeTarget(read) ?? byKind ?? findControlPlanePart(read) ?? (isMachineAlert(read) ? findMachine(read) : null);
  return outside ?? findRunningObject(read) ?? findMachine(read);
}

/** Whether the alert is about a machine, even if its other labels name a pod or service. */
function isMachineAlert(read: LabelReader): boolean {
  if (/node[-_]?exporter|windows[-_]exporter/.test(read.text("job"))) return true;
  return /^(Kube(rnetes)?)?Node(?!J[Ss])[A-Z]|^Kubelet/.test(read.text("alertname")) && read.all("node").length > 0;
}

export const isDataSourceAlert = (name: string): boolean => name === "DatasourceNoData" || name === "DatasourceError";

function findByKindLabel(read: LabelReader): NamedObject | null {
  for (const [kind, label, workload] of labelledKinds) {
    const [found] = read.names(label, ...(label === "job_name" ? ["k8s_job_name"] : []));
    if (found !== undefined) return { ...found, kind, workload: workload?.(found.name) };
  }
  return null;
}

function findByNameLabel(read: LabelReader): NamedObject | null {
  const [found] = read.names("name");
  // cAdvisor's `name` is a container's id, and the node exporter's a unit of systemd.
  if (found === undefined || /kubelet|cadvisor|node[-_]?exporter/.test(findScrapeTarget(read))) return null;
  const hints = [read.text("alertname").toLowerCase(), findScrapeTarget(read)];
  const kindLabel = read.text("customresource_kind") || read.text("kind");
  const isApplication = ["dest_server", "sync_status", "health_status"].some((key) => read.text(key) !== "");
  const kind = isApplication
    ? "Application"
    : /^[A-Z][A-Za-z0-9]{1,62}$/.test(kindLabel)
      ? kindLabel
      : namedKinds.find(([, pattern]) => hints.some((hint) => pattern.test(hint)))?.[0];
  return kind === undefined ? null : { ...found, kind, workload: kind === "Rollout" ? found.name : undefined };
}

/** The name of what Prometheus scraped. Rules that aggregate drop some of these labels. */
const findScrapeTarget = (read: LabelReader): string =>
  ["job", "service", "app", "app_kubernetes_io_name"]
    .map((key) => read.text(key))
    .join(" ")
    .toLowerCase();

function findProbeTarget(read: LabelReader): NamedObject | null {
  // An alert with a pod label is about the kubelet's probes, not about a blackbox probe.
  const isProbe =
    /blackbox|(^|[\s/])probe/.test(findScrapeTarget(read)) ||
    (/^(blackbox|probe)/i.test(read.text("alertname")) && read.all("pod").length === 0);
  const all = read.all("instance", ...(isProbe ? ["target"] : []));
  const address = all.find(({ name }) => /^[a-z]+:\/\//i.test(name)) ?? (isProbe ? all[0] : undefined);
  if (address !== undefined) return { ...redactAddress(address), kind: "Address" };
  const [server] = serverExporters.test(findScrapeTarget(read)) ? read.all("server", "target") : [];
  return server === undefined ? null : { ...redactAddress(server), kind: "Address" };
}

function findControlPlanePart(read: LabelReader): NamedObject | null {
  const job = read.text("job");
  const part = /kube|^apiserver$/.test(job) ? controlPlane.exec(job)?.[1] : undefined;
  if (part === undefined) return null;
  return { label: "job", kind: "Component", name: part === "etcd" ? part : `kube-${part}` };
}

/** Finds the alert's pod, or else its service or workload. */
function findRunningObject(read: LabelReader): NamedObject | null {
  const pod = read.names("pod", "pod_name").find((found) => !isExportersPod(found, read));
  if (pod !== undefined) return { ...pod, kind: "Pod", workload: pod.name.replace(podSuffix, "") };
  const [service] = [...findOwners(read), ...findServices(read)];
  if (service === undefined) return null;
  return { ...service, kind: /^(exported_)?service$/.test(service.label) ? "Service" : "Workload" };
}

/** An exporter's pod can be in trouble too: kube-state-metrics then gives its `uid`, and the kubelet reports on any pod. */
function isExportersPod({ label, name }: FoundObject, read: LabelReader): boolean {
  if (label.startsWith("exported_") || read.text("uid") !== "") return false;
  const exporter = exporters.exec(name)?.[0];
  if (exporter === undefined) return false;
  const source = exporters.exec(findScrapeTarget(read))?.[0];
  if (source !== undefined && source.replace(/[-_]/, "") !== exporter.replace(/[-_]/, "")) return false;
  return !/^(Kube(rnetes)?)?(Pod|Container|CPUThrottling)/.test(read.text("alertname"));
}

/** Returns the machine, or the scrape job if the labels name no machine. */
function findMachine(read: LabelReader): NamedObject | null {
  const [node] = read.names("node", "node_name", "nodename");
  const [instance] = read.all("instance");
  const job = read.names("job").find(({ name }) => !exporters.test(name) && !sharedJob.test(name));
  if (node !== undefined) return { ...node, kind: "Node" };
  // The Pushgateway's own address says nothing about the job that pushed.
  if (job !== undefined && (instance === undefined || job.label === "exported_job"))
    return { ...job, kind: "Workload", workload: job.name };
  // The address of these targets is that of the exporter's pod.
  if (instance === undefined || (job === undefined && /kube-state-metrics|pushgateway/.test(findScrapeTarget(read))))
    return null;
  const { name } = redactAddress(instance);
  // kube-prometheus and GKE put the node's name there.
  const isNode = /^[a-z][a-z0-9.-]*$/.test(name) && /kubelet|cadvisor|node[-_]?exporter/.test(findScrapeTarget(read));
  if (isNode) return { ...instance, kind: "Node" };
  return { ...instance, kind: "Host", name: job === undefined ? name.replace(/:\d+$/, "") : name, workload: job?.name };
}

/** GKE names the controller of the pod that it scraped, which may be an exporter. */
const findOwners = (read: LabelReader): readonly FoundObject[] => [
  ...read.names("workload"),
  ...read.names("top_level_controller_name").filter(({ name }) => !exporters.test(name)),
];

function findServices(read: LabelReader): readonly FoundObject[] {
  const callee = read.text("destination_workload_namespace");
  const isCalleeHere = [callee, ""].includes(read.text("namespace"));
  return read
    .names(
      "service",
      "app",
      "app_kubernetes_io_name",
      "service_name",
      ...(isCalleeHere ? ["destination_workload"] : []),
    )
    .filter(({ name }) => !exporters.test(name) && name !== "unknown");
}

function workloadName({ kind, workload }: NamedObject, read: LabelReader): string | null {
  if (["Rule", "Component", "Node", "PersistentVolume", "APIService"].includes(kind)) return null;
  const isRunning = ["Pod", "Service", "Workload"].includes(kind);
  if (!isRunning && workload !== undefined) return workload;
  const isExporter = ({ name }: FoundObject): boolean =>
    isRunning
      ? kind === "Pod" && /-(metrics|headless|operated)$/.test(name)
      : controllers.test(name) || serverExporters.test(name);
  return [...findOwners(read), ...findServices(read)].find((found) => !isExporter(found))?.name ?? workload ?? null;
}

/** An address may hold a password or a token. */
function redactAddress({ label, name }: FoundObject): FoundObject {
  const bare = name.includes("://") ? name.replace(/\/\/[^/]*@/, "//").replace(/[?#].*/s, "") : name;
  return { label, name: oneLine(redact(bare), 120) };
}

const kindLabels: Readonly<Record<string, string>> = {
  HorizontalPodAutoscaler: "HPA",
  PersistentVolumeClaim: "claim",
  PersistentVolume: "volume",
  Application: "Argo CD app",
  Pod: "pod",
  Node: "node",
  Host: "host",
  Rule: "rule",
};

/** Formats an object like `node worker-17`. A service, a workload and an address are shown without their kind. */
export function formatAlertObject({ kind, name }: AlertObject): string {
  const isPlain = ["Service", "Workload", "Address", "Component"].includes(kind);
  return isPlain ? name : `${Object.hasOwn(kindLabels, kind) ? kindLabels[kind] : kind} ${name}`;
}
