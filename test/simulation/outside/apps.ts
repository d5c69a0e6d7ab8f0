// The simulated applications: their manifests, and the fields of them that changes write.

import { asObjects, asString, asStrings, at, type JsonObject } from "../../../demo/cluster/json.ts";
import type { KubeObject } from "../../../demo/cluster/object.ts";
import { selectorOf, service } from "../../../demo/cluster/seed/workload.ts";

export interface App {
  readonly namespace: string;
  readonly name: string;
  readonly replicas: number;
  readonly hasProbe: boolean;
  readonly isAutoscaled?: true;
}

export const apps: readonly App[] = [
  { namespace: "shop", name: "web", replicas: 3, hasProbe: true },
  { namespace: "shop", name: "mailer", replicas: 2, hasProbe: false },
  { namespace: "billing", name: "ledger", replicas: 2, hasProbe: true, isAutoscaled: true },
];

export const imageOf = (tag: string): string => `registry.example/app:${tag}`;
const variables = ["LOG_LEVEL", "POOL", "FEATURE"] as const;

export function deploymentOf(app: App, container: JsonObject = {}, pod: JsonObject = {}): JsonObject {
  const { namespace, name, replicas, hasProbe } = app;
  const labels = selectorOf(name);
  const probe = hasProbe ? { readinessProbe: { tcpSocket: { port: 8080 } } } : {};
  const containers = [{ name: "app", image: imageOf("v0"), ports: [{ containerPort: 8080 }], ...probe, ...container }];
  const template = { metadata: { labels }, spec: { containers, ...pod } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { namespace, name }, spec };
}

export const settingsOf = ({ name }: App): JsonObject => ({
  envFrom: [{ configMapRef: { name: `${name}-settings` } }],
});

/** The program reads `APP-settings` at its start, reloads `APP-files`, and calls `APP-db`. */
export function manifestsOf(app: App): readonly JsonObject[] {
  const { namespace, name } = app;
  const database = { namespace, name: `${name}-db`, replicas: 1, hasProbe: true };
  const env = [
    { name: "DATABASE_HOST", value: `${database.name}.${namespace}.svc.cluster.local` },
    ...variables.map((variable) => ({ name: variable, value: "v0" })),
  ];
  const container = { env, ...settingsOf(app), volumeMounts: [{ name: "files", mountPath: "/etc/app" }] };
  return [
    { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace, name: `${name}-settings` }, data: { MODE: "v0" } },
    { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace, name: `${name}-files` }, data: { routes: "v0" } },
    deploymentOf(database),
    service(database),
    deploymentOf(app, container, { volumes: [{ name: "files", configMap: { name: `${name}-files` } }] }),
    ...(app.isAutoscaled ? [autoscalerOf(app)] : []),
  ];
}

function autoscalerOf({ namespace, name }: App): JsonObject {
  const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name }, minReplicas: 1, maxReplicas: 6 };
  return { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { namespace, name }, spec };
}

export function networkPolicyOf({ namespace, name }: App, egress: JsonObject[]): JsonObject {
  const spec = { podSelector: { matchLabels: selectorOf(name) }, policyTypes: ["Egress"], egress };
  const metadata = { namespace, name: `${name}-egress` };
  return { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata, spec };
}

export type Fields = Readonly<Record<string, string>>;

export function containerFields(pod: JsonObject): Fields {
  const container = at(pod, "spec", "containers", 0);
  const env = asObjects(at(container, "env")).map(({ name, value }) => [asString(name), asString(value)]);
  return { image: asString(at(container, "image")).replace(imageOf(""), ""), ...Object.fromEntries(env) };
}

export function fieldsOf(object: KubeObject | undefined): Fields {
  if (object === undefined) return {};
  if (object.kind === "ConfigMap") return asStrings(object.data);
  if (object.kind === "NetworkPolicy") return { egress: at(object, "spec", "egress", 0) ? "open" : "closed" };
  return {
    ...containerFields({ spec: at(object, "spec", "template", "spec") }),
    uid: object.metadata.uid ?? "",
    replicas: String(at(object, "spec", "replicas")),
    paused: String(at(object, "spec", "paused") === true),
    team: object.metadata.labels?.team ?? "",
    restart: Object.values(asStrings(at(object, "spec", "template", "metadata", "annotations"))).join(),
  };
}
