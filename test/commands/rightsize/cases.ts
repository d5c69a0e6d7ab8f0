// A namespace with one workload for each case of `rightsize`, two weeks of its use, and the right answers.
import type { JsonObject } from "../../../demo/cluster/json.ts";
import { rolloutDefinition } from "../../../demo/cluster/seed/rollouts.ts";
import { namespace as namespaceOf } from "../../../demo/cluster/seed/workload.ts";
import { containerSeries, mebibyte, type SampleContainer } from "../../../demo/fakes/prometheus/sample/containers.ts";
import type { SampleSeries } from "../../../demo/fakes/prometheus/sample/promql.ts";
import { definition } from "../../../demo/gitops/seed.ts";
import { now } from "./ask.ts";

export const [hour, day] = [3_600, 86_400];
const namespace = "lab";

/** `cpu=1 memory=1Gi / memory=2Gi`: the requests, then the limits. */
function resources(text: string): JsonObject {
  const amounts = (part = "") =>
    Object.fromEntries([...part.matchAll(/(\w+)=(\w+)/g)].map(([, name, to]) => [name, to]));
  const [requests, limits] = text.split("/");
  return { requests: amounts(requests), limits: amounts(limits) };
}

export function workload(kind: string, name: string, values: string, more: Record<string, JsonObject> = {}) {
  const labels = { app: name };
  const containers = [{ name: "app", image: "app:1", resources: resources(values), ...more.container }];
  const template = { metadata: { labels }, spec: { containers, ...more.pod } };
  const spec =
    kind === "CronJob"
      ? { schedule: "0 3 * * *", suspend: true, jobTemplate: { spec: { template } } }
      : { ...(kind !== "DaemonSet" && { replicas: 1 }), selector: { matchLabels: labels }, template, ...more.spec };
  const apiVersion = { CronJob: "batch/v1", Rollout: "argoproj.io/v1alpha1" }[kind] ?? "apps/v1";
  return { apiVersion, kind, metadata: { name, namespace, ...more.metadata }, spec };
}

const object = (apiVersion: string, kind: string, name: string, spec: JsonObject): JsonObject => ({
  apiVersion,
  kind,
  metadata: { name, namespace },
  spec,
});
const ref = (name: string) => ({ apiVersion: "apps/v1", kind: "Deployment", name });
const vertical = (name: string, updateMode: string) =>
  object("autoscaling.k8s.io/v1", "VerticalPodAutoscaler", name, {
    targetRef: ref(name),
    updatePolicy: { updateMode },
  });

const large = "cpu=1 memory=1Gi / memory=1Gi";
const enough = "cpu=100m memory=128Mi / memory=128Mi";
const proxy = { name: "proxy", image: "envoy:1", restartPolicy: "Always", resources: resources(enough) };
const kafka = { apiVersion: "kafka.strimzi.io/v1", kind: "Kafka", name: "events", uid: "k1", controller: true };

export const manifests: readonly JsonObject[] = [
  namespaceOf(namespace, {}),
  rolloutDefinition,
  definition("keda.sh", "v1alpha1", "ScaledObject"),
  definition("autoscaling.k8s.io", "v1", "VerticalPodAutoscaler"),
  workload("Deployment", "api", large, { spec: { replicas: 4 } }),
  workload("Deployment", "api-worker", "cpu=100m memory=256Mi / memory=2Gi"),
  workload("DaemonSet", "api-db", "cpu=100m memory=1Gi / memory=1Gi"),
  workload("Deployment", "killed", "cpu=100m memory=256Mi / memory=256Mi"),
  workload("StatefulSet", "raised", "cpu=100m memory=512Mi / memory=512Mi"),
  workload("Deployment", "throttled", "cpu=200m memory=128Mi / cpu=500m"),
  workload("Deployment", "relieved", "cpu=300m memory=128Mi / cpu=1"),
  workload("Deployment", "scaled", large),
  object("autoscaling/v2", "HorizontalPodAutoscaler", "scaled", {
    scaleTargetRef: ref("scaled"),
    maxReplicas: 5,
    metrics: [{ type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 70 } } }],
  }),
  workload("Deployment", "queue", "cpu=100m / memory=256Mi"),
  object("keda.sh/v1alpha1", "ScaledObject", "queue", {
    scaleTargetRef: { name: "queue" },
    triggers: [{ type: "memory", metricType: "Utilization", metadata: { value: "80" } }],
  }),
  ...["managed", "advised", "young", "gappy", "idle"].map((name) => workload("Deployment", name, large)),
  vertical("managed", "Recreate"),
  vertical("advised", "Off"),
  workload("StatefulSet", "broker", large, { metadata: { ownerReferences: [kafka] } }),
  workload("Deployment", "java", "cpu=100m memory=2Gi / memory=2Gi", { container: { args: ["-Xmx768m"] } }),
  workload("Deployment", "meshed", enough, { pod: { initContainers: [{ name: "setup", image: "sh:1" }, proxy] } }),
  workload("Rollout", "canary", enough),
  workload("Deployment", "template", enough, { spec: { replicas: 0 } }),
  object("argoproj.io/v1alpha1", "Rollout", "runner", { replicas: 2, workloadRef: ref("template") }),
  workload("CronJob", "nightly", "cpu=100m memory=1Gi", { pod: { restartPolicy: "Never" } }),
];

const between = (fromAgo: number, untilAgo: number) => (second: number) =>
  second >= now - fromAgo && second < now - untilAgo;
const since = (ago: number) => between(ago, -1);

type More = Partial<SampleContainer>;

/** A pod of a Deployment that uses these cores and mebibytes all the time. */
export function pod(name: string, cpu: number, memory: number, more: More = {}): SampleContainer {
  const owner = more.owner ?? `ReplicaSet/${name}-6d5f9c7b8d`;
  const use = { cpu: () => cpu, memory: () => memory * mebibyte };
  return { namespace, container: "app", pod: `${owner.split("/")[1]}-x2x4q`, owner, ...use, ...more };
}

const killedAt = (limit: number): More => ({ isKilled: true, memoryLimit: limit * mebibyte });
const isSpike = between(10 * day + 300, 10 * day);
const raised = { pod: "raised-0", owner: "StatefulSet/raised" };

const containers: readonly SampleContainer[] = [
  // Only a pod of an earlier ReplicaSet had the peak, for five minutes. Bursts of CPU take 2 % of its time.
  pod("api", 0, 0, {
    owner: "ReplicaSet/api-7c9d5f6b8b",
    runs: between(14 * day, 7 * day),
    memory: (second) => (isSpike(second) ? 400 : 200) * mebibyte,
    cpu: (second) => (second % day < hour / 2 ? 2 : 0.2),
  }),
  // Two scrape jobs report the present pod. Its container was restarted, and used three cores for its short life.
  ...["kubelet", "cadvisor"].map((job) => pod("api", 0.2, 250, { runs: since(7 * day), labels: { job, id: "b" } })),
  pod("api", 3, 250, { runs: between(7 * day + hour, 7 * day), labels: { id: "a" } }),
  ...["POD", ""].map((container) => pod("api", 4, 5_000, { container, runs: since(day) })),
  pod("api", 3, 3_000, { namespace: "other", runs: since(day) }),
  pod("api-worker", 0.5, 900),
  pod("api-db", 0.09, 800, { owner: "DaemonSet/api-db" }),
  pod("killed", 0.1, 150, { ...killedAt(256), runs: since(hour) }),
  pod("raised", 0.1, 250, {
    ...raised,
    ...killedAt(256),
    uid: "1",
    labels: { id: "a" },
    runs: between(9 * day, 8 * day),
  }),
  pod("raised", 0.1, 100, { ...raised, memoryLimit: 512 * mebibyte, uid: "2", runs: since(8 * day) }),
  pod("throttled", 0.3, 100, { throttled: 0.4, runs: since(2 * day) }),
  pod("relieved", 0.3, 100, {
    owner: "ReplicaSet/relieved-7c9d5f6b8b",
    throttled: 0.6,
    runs: between(8 * day, 5 * hour),
  }),
  pod("relieved", 0.3, 100, { throttled: 0.01, runs: since(5 * hour) }),
  ...["scaled", "managed", "advised", "java"].map((name) => pod(name, 0.1, 100, { runs: since(8 * day) })),
  pod("queue", 0.1, 200, { ...killedAt(256), runs: since(day) }),
  pod("broker", 0.1, 100, { pod: "broker-0", owner: "StatefulSet/broker", runs: since(8 * day) }),
  pod("young", 0.1, 100, { runs: since(2 * day - hour / 2) }),
  pod("gappy", 0.1, 100, { runs: (second) => (second + hour / 2) % day < 6 * hour }),
  pod("meshed", 0.1, 100, { runs: since(8 * day) }),
  pod("meshed", 0.3, 100, { container: "proxy", runs: since(8 * day) }),
  pod("canary", 0.4, 100, { runs: since(day) }),
  pod("runner", 0.6, 100, { runs: since(day) }),
  ...[1, 2, 3, 4, 5, 6].map((ago) =>
    pod("nightly", 0.9, 300, { owner: `Job/nightly-2990000${ago}`, runs: between(ago * day, ago * day - 900) }),
  ),
];

function inCluster(cluster: string, samples: readonly SampleContainer[]): readonly SampleSeries[] {
  const all = samples.flatMap(containerSeries).map((one) => ({ ...one, labels: { ...one.labels, cluster } }));
  // The containers of a pod share its series of kube-state-metrics.
  return [...Map.groupBy(all, ({ labels }) => JSON.stringify(labels)).values()].map((same) => ({
    labels: same[0]?.labels ?? {},
    valueAt: (second) => same.reduce<number | null>((value, one) => value ?? one.valueAt(second), null),
  }));
}

const production = inCluster("prod-eu-1", containers);

export const series: readonly SampleSeries[] = [
  ...production,
  // A second replica of kube-state-metrics.
  ...production
    .filter(({ labels }) => labels.__name__?.startsWith("kube_") && /^(killed|api-6d)/.test(labels.pod ?? ""))
    .map((one) => ({ ...one, labels: { ...one.labels, instance: "second" } })),
  ...inCluster("staging", [pod("api", 3, 3_000, { ...killedAt(3_000), runs: since(day) })]),
];

/** In their order: kills first, then by the change over all replicas. */
export const corrections = [
  "deployment/killed --container app --requests memory=320Mi --limits memory=320Mi",
  "deployment/queue --container app --requests memory=256Mi --limits memory=320Mi",
  "deployment/api --container app --requests cpu=200m,memory=480Mi --limits memory=480Mi",
  "deployment/advised --container app --requests cpu=100m,memory=128Mi --limits memory=128Mi",
  "deployment/template --container app --requests cpu=600m",
  "cronjob/nightly --container app --requests cpu=900m,memory=352Mi",
  "deployment/api-worker --container app --requests cpu=500m,memory=1152Mi",
  "rollout/canary --container app --requests cpu=400m",
  "deployment/java --container app --requests memory=1Gi --limits memory=1Gi",
  "deployment/throttled --container app --requests cpu=300m --limits cpu=750m",
  "deployment/scaled --container app --requests memory=128Mi --limits memory=128Mi",
  "deployment/meshed --container proxy --requests cpu=300m",
].map((text) => `set resources production:lab/${text}`);

/** What the answer says besides. */
export const statements = [
  /^lab on production: 12 corrections for 21 containers/,
  /killed, 1 pod: killed It was killed for memory at 256Mi, so its real peak is unknown\./,
  /Memory request: 256Mi stays, as ScaledObject queue scales by a share of it/i,
  /CPU request: 1 stays, as HorizontalPodAutoscaler scaled scales by a share of it/,
  /managed, 1 pod: stays .*? stays, as VerticalPodAutoscaler managed sets it/,
  /broker, 1 pod: stays .*? stays, as Kafka events would reset it/,
  /That leaves room for the heap of -Xmx768m\./,
  /• CPU use: 300m \(95th percentile\), throttled 40 % of the time/,
  /nightly, CronJob: too low .*? 1Gi → 352Mi .*? 100m → 900m/,
  /About right: api-db, meshed \(app\), raised and 1 more\./,
  /Too short a history, or too many gaps: gappy with 8[45] of 336 hours, young with 48 of 336 hours\./,
  /Too little for killed, queue, template and \d more\./,
  /No samples: idle\./,
  /From the last 14d in Prometheus \(production\)/,
];
