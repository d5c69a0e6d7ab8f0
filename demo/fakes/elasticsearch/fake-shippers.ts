// Writes a pod's log line as the document that each usual shipper makes of it, with the defaults of its chart.
import { isJsonObject, type JsonObject } from "../../../src/core/json/json.ts";
import { tryJson } from "../../../src/core/json/read-json.ts";

export interface PodLine {
  readonly atMs: number;
  readonly namespace: string;
  readonly pod: string;
  readonly container?: string;
  /** As the container wrote it. */
  readonly text: string;
  /** A level that the shipper's own parser found; "" or absent if none. */
  readonly level?: string;
  /** The value of the field `cluster`, which each shipper has to be told to add. */
  readonly cluster: string;
}

const timeOf = ({ atMs }: PodLine): string => new Date(atMs).toISOString();
const fileOf = ({ namespace, pod }: PodLine): string => `/var/log/pods/${namespace}_${pod}/app/0.log`;
const node = "worker-1";

/** `Merge_Log On` and `Keep_Log Off`: the keys of a JSON line replace `log`. */
function fluentBit(line: PodLine): JsonObject {
  const { namespace, pod, container = "app", text, level, cluster } = line;
  const parsed = tryJson(text);
  return {
    "@timestamp": timeOf(line),
    ...(isJsonObject(parsed) ? parsed : { time: timeOf(line), log: text }),
    ...(level && { level }),
    stream: "stdout",
    _p: "F",
    kubernetes: { pod_name: pod, namespace_name: namespace, container_name: container, host: node },
    cluster,
  };
}

function fluentd(line: PodLine): JsonObject {
  const { namespace, pod, container = "app", text, level, cluster } = line;
  return {
    stream: "stdout",
    logtag: "F",
    message: text,
    ...(level && { level }),
    docker: { container_id: "5f2c9c3e" },
    kubernetes: { container_name: container, namespace_name: namespace, pod_name: pod, host: node },
    "@timestamp": timeOf(line),
    tag: `kubernetes.var.log.containers.${pod}_${namespace}_app.log`,
    cluster,
  };
}

function filebeat(line: PodLine): JsonObject {
  const { namespace, pod, container = "app", text, level, cluster } = line;
  return {
    "@timestamp": timeOf(line),
    message: text,
    log: { offset: 4_096, file: { path: fileOf(line) }, ...(level && { level }) },
    stream: "stdout",
    input: { type: "filestream" },
    agent: { type: "filebeat", name: node },
    ecs: { version: "8.0.0" },
    host: { name: node },
    kubernetes: { namespace, pod: { name: pod }, container: { name: container } },
    cluster,
  };
}

/** Its sink `elasticsearch` in the mode `bulk`. */
function vector(line: PodLine): JsonObject {
  const { namespace, pod, container = "app", text, level, cluster } = line;
  return {
    cluster,
    file: fileOf(line),
    kubernetes: { container_name: container, pod_name: pod, pod_namespace: namespace, pod_node_name: node },
    ...(level && { level }),
    message: text,
    source_type: "kubernetes_logs",
    stream: "stdout",
    timestamp: timeOf(line),
  };
}

/** The Collector's exporter `opensearch`, in the mode `ss4o`. */
function openTelemetry(line: PodLine): JsonObject {
  const { namespace, pod, container = "app", text, level, cluster } = line;
  return {
    attributes: { "log.file.path": fileOf(line), "log.iostream": "stdout", data_stream: { type: "record" } },
    body: text,
    instrumentationScope: {},
    observedTimestamp: timeOf(line),
    resource: { "k8s.container.name": container, "k8s.namespace.name": namespace, "k8s.pod.name": pod },
    severity: level ? { text: level } : {},
    "@timestamp": timeOf(line),
    cluster,
  };
}

export const shippers = { fluentBit, fluentd, filebeat, vector, openTelemetry } as const;
