// Sets up a local Slack, a sample cluster and an empty folder for the tests of `countersign init`.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import { type SampleCluster, startSampleCluster } from "../../demo/cluster/cluster.ts";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { LocalSlackOptions } from "../../demo/slack/local-slack.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { runCli } from "./capture.ts";
import { startGateway } from "./init-gateway.ts";

export function service(namespace: string, name: string, spec: object, metadata: object = {}): JsonObject {
  return { apiVersion: "v1", kind: "Service", metadata: { name, namespace, ...metadata }, spec } as JsonObject;
}

const selecting = (name: string, more: object = {}) => ({ "app.kubernetes.io/name": name, ...more });
const port = (name: string, number: number, targetPort: number | string = number) => ({
  name,
  port: number,
  targetPort,
});
const reloader = port("reloader-web", 8080, "reloader-web");
const byHelm = { annotations: { "meta.helm.sh/release-name": "kps" } };
const loki = (component: string) => selecting("loki", { "app.kubernetes.io/component": component });

/** The Services of the charts kube-prometheus-stack and loki, with the selectors and ports that they have. */
export const monitoringServices: readonly JsonObject[] = [
  service("monitoring", "alertmanager-operated", {
    clusterIP: "None",
    selector: selecting("alertmanager"),
    ports: [port("http-web", 9093, "http-web"), port("tcp-mesh", 9094)],
  }),
  service(
    "monitoring",
    "kps-alertmanager",
    { selector: selecting("alertmanager"), ports: [port("http-web", 9093), reloader] },
    byHelm,
  ),
  service("monitoring", "kps-operator", {
    selector: { app: "kube-prometheus-stack-operator" },
    ports: [port("https", 443, "https")],
  }),
  service(
    "monitoring",
    "kps-prometheus",
    { selector: selecting("prometheus"), ports: [reloader, port("http-web", 9090)] },
    byHelm,
  ),
  service("monitoring", "kps-prometheus-node-exporter", {
    selector: selecting("prometheus-node-exporter"),
    ports: [port("http-metrics", 9100)],
  }),
  service("monitoring", "kps-thanos-discovery", {
    clusterIP: "None",
    selector: selecting("prometheus"),
    ports: [port("grpc", 10901, "grpc"), port("http", 10902, "http")],
  }),
  service("monitoring", "prometheus-operated", {
    clusterIP: "None",
    selector: selecting("prometheus"),
    ports: [port("http-web", 9090, "http-web")],
  }),
  service("monitoring", "loki-backend", {
    selector: loki("backend"),
    ports: [port("http-metrics", 3100, "http-metrics")],
  }),
  service("monitoring", "loki-read", { selector: loki("read"), ports: [port("http-metrics", 3100, "http-metrics")] }),
  service("monitoring", "loki-gateway", {
    selector: loki("gateway"),
    ports: [port("http-metrics", 80, "http-metrics")],
  }),
];

export const people = ["--engineers", "@platform", "--approvers", "@payments-leads"];
export const onMachine = [
  "--runs-on",
  "machine",
  "--policy",
  "two-approvals",
  "--context",
  "bot",
  "--name",
  "production",
  ...people,
];
export const inCluster = [
  ...["--runs-on", "cluster", "--image", "registry.example/countersign", "--policy", "one-approval"],
  ...["--context", "admin", "--name", "production", ...people],
];

const tokens = {
  "token-of-admin": { user: "admin", groups: ["system:masters"] },
  "token-of-bot": { user: "bot", groups: [] },
};

interface InitEnvOptions {
  readonly slack?: Partial<LocalSlackOptions>;
  readonly users?: Record<string, object>;
  /** For the first cluster. */
  readonly seed?: readonly JsonObject[];
  /** Both clusters have one address, and the token picks one. */
  readonly oneAddress?: boolean;
  /** No answer names its FlowSchema. */
  readonly stripsHeaders?: boolean;
  /** What the clusters report, such as `v1.29.9`. */
  readonly version?: string;
}

/** Leaves out the admission policy, which only a real API server evaluates. */
export function putRbac({ objects }: SampleCluster, manifest: string): void {
  for (const object of parseAllDocuments(manifest).map((document) => document.toJS()))
    if (!object.kind.startsWith("ValidatingAdmissionPolicy")) objects.put(object);
}

/** The lines of `init`'s last steps that are commands. */
export const commandsIn = (out: string): readonly string[] =>
  (out.split("\nNext:\n")[1] ?? "").split("\n").flatMap((line) => (line.startsWith("   ") ? line.trim() : []));

/** The contexts `admin` and `bot` lead to one cluster. `other-admin`, `other-bot` and each of `users` lead to another. */
export async function startInitEnv(t: TestContext, options: InitEnvOptions = {}) {
  const slack = await startLocalSlack({ port: 0, limits: "off", ...options.slack });
  t.after(() => slack.stop());
  const cluster = await startSampleCluster({
    tokens,
    seed: [
      { apiVersion: "v1", kind: "Namespace", metadata: { name: "monitoring" } },
      ...monitoringServices,
      ...(options.seed ?? []),
    ],
  });
  t.after(() => cluster.stop());
  const given = Object.values(options.users ?? {}).flatMap((user) => ("token" in user ? [user.token] : []));
  const other = await startSampleCluster({
    name: "other",
    tokens: {
      ...Object.fromEntries(given.map((token) => [token, { user: "bot", groups: [] }])),
      ...tokens,
      "token-of-other-admin": tokens["token-of-admin"],
      "token-of-other-bot": tokens["token-of-bot"],
    },
  });
  t.after(() => other.stop());
  const byToken = (token: string) => (token.includes("other") ? other : cluster);
  const first = await startGateway(t, options.oneAddress ? byToken : () => cluster, options);
  const second = options.oneAddress ? first : await startGateway(t, () => other, options);
  const directory = temporaryDirectory(t);
  const kubeconfig = join(temporaryDirectory(t), "config");
  const users = Object.entries({
    ...Object.fromEntries(
      ["admin", "bot", "other-admin", "other-bot"].map((name) => [name, { token: `token-of-${name}` }]),
    ),
    ...options.users,
  });
  writeFileSync(
    kubeconfig,
    JSON.stringify({
      apiVersion: "v1",
      kind: "Config",
      clusters: Object.entries({ sample: first, other: second }).map(([name, server]) => ({
        name,
        cluster: { server },
      })),
      users: users.map(([name, user]) => ({ name, user })),
      contexts: users.map(([name]) => ({
        name,
        context: { cluster: /^(admin|bot)$/.test(name) ? "sample" : "other", user: name },
      })),
    }),
  );
  const path = (name: string): string => join(directory, name);
  const read = (name: string): string => readFileSync(path(name), "utf8");
  const slackTokens = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken };
  const cli = (argv: readonly string[], env: Record<string, string> = {}) =>
    runCli([...argv, "--config", path("countersign.yaml")], { SLACK_API_URL: slack.apiUrl, ...env });
  return {
    slack,
    cluster,
    other,
    kubeconfig,
    slackTokens,
    directory,
    path,
    read,
    cli,
    yaml: (name: string) => parse(read(name)),
    init: (flags: readonly string[], env: Record<string, string> = slackTokens) =>
      cli(["init", "--no-input", "--kubeconfig", kubeconfig, ...flags], env),
  };
}
