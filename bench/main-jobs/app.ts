// Writes the manifests of the app that the main jobs work on, in its usual size and ten times as large.
import { stringify } from "yaml";
import { logNode } from "../support/log-node.ts";

export interface App {
  readonly size: "usual" | "tenfold";
  readonly namespace: string;
  /** Multiplies its services, the pods of `gateway` and `reports`, and the lines that `logs` asks for. */
  readonly factor: number;
}

export const apps: readonly App[] = [
  { size: "usual", namespace: "travel", factor: 1 },
  { size: "tenfold", namespace: "freight", factor: 10 },
];

const serviceNames = ["booking", "fares", "itinerary", "loyalty", "seating"];
export const logLinesOf = ({ factor }: App): number => 200 * factor;
export const mostLogLines = Math.max(...apps.map(logLinesOf));

/** What `apply` gets. In each release all objects have another label, and every fifth service has another image. */
export function releaseManifest({ namespace, factor }: App, release: number): string {
  const names = Array.from({ length: factor }, (_, region) => serviceNames.map((name) => `${name}-${region}`)).flat();
  const objects = names.flatMap((name, index) => {
    const labels = { ...selectorOf(name), "app.kubernetes.io/version": `1.${release}.0` };
    const metadata = { name, namespace, labels };
    const tag = index % serviceNames.length === 0 ? `1.${release}.0` : "1.0.0";
    return [configMap(metadata), service(metadata), deployment(metadata, { tag, replicas: 2 })];
  });
  return toYaml(objects);
}

/** `gateway` is rolled back, `reports` crashes, and `ledger` has the logs. */
export function otherWorkloads({ namespace, factor }: App, gatewayTag: string): string {
  const metadataOf = (name: string): Metadata => ({ name, namespace, labels: selectorOf(name) });
  const workloads: Readonly<Record<string, Pods>> = {
    gateway: { tag: gatewayTag, replicas: 2 * factor },
    reports: { tag: "1.0.0-broken", replicas: 2 * factor },
    ledger: { tag: "1.0.0", replicas: 1, nodeName: logNode },
  };
  const objects = Object.entries(workloads).flatMap(([name, pods]) => {
    const metadata = metadataOf(name);
    return [configMap(metadata), service(metadata), deployment(metadata, pods)];
  });
  return toYaml(objects);
}

interface Metadata {
  readonly name: string;
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
}

interface Pods {
  readonly tag: string;
  readonly replicas: number;
  readonly nodeName?: string;
}

const selectorOf = (name: string) => ({ "app.kubernetes.io/name": name });

const toYaml = (objects: readonly object[]): string =>
  objects.map((object) => stringify(object, { aliasDuplicateObjects: false })).join("---\n");

function configMap(metadata: Metadata): object {
  const data = { LOG_LEVEL: "info", CACHE_SECONDS: "30", UPSTREAM_URL: `http://gateway.${metadata.namespace}:8080` };
  return { apiVersion: "v1", kind: "ConfigMap", metadata, data };
}

function service(metadata: Metadata): object {
  const spec = { selector: selectorOf(metadata.name), ports: [{ name: "http", port: 8080, targetPort: "http" }] };
  return { apiVersion: "v1", kind: "Service", metadata, spec };
}

function deployment(metadata: Metadata, { tag, replicas, nodeName }: Pods): object {
  const { name } = metadata;
  const container = {
    name: "app",
    image: `registry.test/${name}:${tag}`,
    ports: [{ name: "http", containerPort: 8080 }],
    envFrom: [{ configMapRef: { name } }],
    env: [{ name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
    readinessProbe: { httpGet: { path: "/ready", port: "http" }, periodSeconds: 5 },
    livenessProbe: { httpGet: { path: "/live", port: "http" }, initialDelaySeconds: 10 },
    resources: { requests: { cpu: "10m", memory: "16Mi" }, limits: { memory: "128Mi" } },
    securityContext: { runAsNonRoot: true, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true },
  };
  const template = { metadata: { labels: selectorOf(name) }, spec: { nodeName, containers: [container] } };
  const spec = { replicas, selector: { matchLabels: selectorOf(name) }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata, spec };
}
