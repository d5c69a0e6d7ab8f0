// Fills the sample cluster with all of the demo's objects, and plants marked passwords in them.
import assert from "node:assert/strict";
import type { SampleCluster } from "../../demo/cluster/cluster.ts";
import { helmSample, revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { seedQueryCluster } from "../../demo/cluster/seed/query-cluster.ts";
import { seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { seedStorefront } from "../../demo/cluster/seed/storefront.ts";
import { seedApps, startControllers } from "../../demo/gitops/start.ts";
import { seedQuality } from "../../demo/quality/seed.ts";
import { DEMO_ACCOUNT } from "../../demo/runbooks.ts";
import { startPortal } from "../../demo/secrets/start.ts";
import { clusterGroup } from "../../demo/sign-in/section.ts";
import { seedSpark } from "../../demo/spark/seed.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import {
  annotationsWith,
  argoHelmWith,
  containerWith,
  filesWith,
  helmValuesWith,
  loggedSecret,
  marker,
  sparkWith,
} from "./planted.ts";
import type { TestEnv } from "./test-env.ts";

type Objects = SampleCluster["objects"];
type Patch = Parameters<Objects["edit"]>[1];

export async function plantDemo({ cluster, directory }: TestEnv): Promise<void> {
  const { objects } = cluster;
  for (const seed of [seedRollouts, seedSpark, seedQueryCluster]) seed(objects);
  seedQuality(objects, Date.now());
  seedStorefront(objects, clusterGroup("engineers"));
  for (const object of [...helmSample(), ...releases(), ...rights]) objects.put(object as Patch);
  await startPortal(objects, DEMO_ACCOUNT)();
  await (await startControllers(seedApps(cluster, directory), 60_000, assert.ifError)).stop();
  const edit = (kind: string, patchOf: (object: JsonObject) => JsonObject) => {
    for (const object of objects.list(kind)) {
      const { name, namespace = "" } = object.metadata;
      const patch = { ...patchOf(object as JsonObject), metadata: { annotations: annotationsWith(marker) } };
      objects.edit({ kind, namespace, name }, patch as Patch);
    }
  };
  const ofPods = (spec: JsonObject) => {
    const containers = listAt(spec, "template", "spec", "containers").map((one) => ({
      ...mapAt(one),
      ...containerWith(marker),
    }));
    return { template: { spec: { containers } } };
  };
  for (const kind of ["Deployment", "StatefulSet", "Rollout"])
    edit(kind, (one) => ({ spec: ofPods(mapAt(one, "spec")) }));
  edit("CronJob", (one) => ({ spec: { jobTemplate: { spec: ofPods(mapAt(one, "spec", "jobTemplate", "spec")) } } }));
  edit("ConfigMap", () => ({ data: filesWith(marker) }));
  edit("SparkApplication", () => ({ spec: sparkWith(marker) }));
  edit("ScheduledSparkApplication", () => ({ spec: { template: sparkWith(marker) } }));
  edit("Application", () => ({ spec: { source: { helm: argoHelmWith(marker) } } }));
  edit("Kustomization", () => ({ spec: { postBuild: { substitute: { db_password: `${marker}-flux` } } } }));
  for (const kind of ["Service", "Node"]) edit(kind, () => ({}));
}

/** Every container of the namespace logs how it was started, and every pod has a warning. */
export function plantLogs(cluster: SampleCluster, namespace: string): void {
  for (const pod of cluster.objects.list("Pod", namespace)) {
    const container = textAt(pod as JsonObject, "spec", "containers", 0, "name");
    const line = `ERROR timeout of load --password ${marker}-log with {"api_key":"${marker}-logged"} ${loggedSecret}`;
    cluster.writeLog({ namespace, name: pod.metadata.name, container }, line);
    cluster.objects.put(warningAbout(pod as JsonObject) as Patch);
  }
}

function warningAbout(pod: JsonObject): JsonObject {
  const field = (name: string) => textAt(pod, "metadata", name);
  const now = new Date().toISOString();
  return {
    apiVersion: "v1",
    kind: "Event",
    metadata: { name: `${field("name")}.planted`, namespace: field("namespace") },
    involvedObject: { kind: "Pod", name: field("name"), namespace: field("namespace"), uid: field("uid") },
    type: "Warning",
    reason: "FailedPreStopHook",
    message: `the hook printed ${loggedSecret}`,
    firstTimestamp: now,
    lastTimestamp: now,
    count: 1,
  };
}

function releases(): readonly JsonObject[] {
  return ["superseded", "deployed"].map((status, index) => {
    const password = `${marker}${index}`;
    const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "blog" }, data: filesWith(password) };
    const revision = {
      name: "blog",
      revision: index + 1,
      status,
      objects: [settings],
      values: helmValuesWith(password),
    };
    return revisionSecret(revision as Parameters<typeof revisionSecret>[0]) as JsonObject;
  });
}

const rbac = "rbac.authorization.k8s.io";
const metadata = { name: "every-kind" };
const rights: readonly JsonObject[] = [
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata,
    rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch", "patch", "delete"] }],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata,
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: metadata.name },
    subjects: [{ apiGroup: rbac, kind: "Group", name: clusterGroup("engineers") }],
  },
];
