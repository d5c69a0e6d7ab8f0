// Builds the small objects that the tests of everyday changes edit, and reads them from the real API server.
import { type Json, type JsonObject, mapAt } from "../../../src/core/json/json.ts";
import { output, type TestCluster } from "../../cluster/test-cluster.ts";
import { comparable, withoutOwners } from "../../commands/apply/comparable.ts";

export const container = (name: string, more: JsonObject = {}): JsonObject => ({
  name,
  image: "registry.test/app:v1",
  ...more,
});

export const variables = (values: Readonly<Record<string, string>>): JsonObject[] =>
  Object.entries(values).map(([name, value]) => ({ name, value }));

export function workload(kind: string, name: string, pod: JsonObject, annotations: JsonObject = {}): JsonObject {
  const labels = { app: name };
  const template = { metadata: { labels, annotations }, spec: pod };
  return { apiVersion: "apps/v1", kind, metadata: { name }, spec: { selector: { matchLabels: labels }, template } };
}

/** One pod with the one container `app`. */
export const deployment = (name: string, app: JsonObject = {}, annotations: JsonObject = {}): JsonObject =>
  workload("Deployment", name, { containers: [container("app", app)] }, annotations);

export function cronJob(name: string, app: JsonObject): JsonObject {
  const template = { spec: { restartPolicy: "Never", containers: [container("app", app)] } };
  const spec = { schedule: "0 3 29 2 *", jobTemplate: { spec: { template } } };
  return { apiVersion: "batch/v1", kind: "CronJob", metadata: { name }, spec };
}

export const configMap = (name: string, data: JsonObject): JsonObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data,
});

export function autoscaler(name: string, bounds: JsonObject): JsonObject {
  const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name }, ...bounds };
  return { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name }, spec };
}

/** The real kubectl in one namespace, as the admin. */
export function kubectlIn(cluster: TestCluster, namespace: string) {
  const run = (words: string, ...more: readonly string[]) =>
    output(cluster.kubectl("admin", "-n", namespace, ...words.split(" "), ...more));
  const create = (items: readonly JsonObject[], ...flags: readonly string[]) => {
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    return output(cluster.kubectlWithInput("admin", list, "-n", namespace, "create", "-f", "-", ...flags));
  };
  const field = (object: string, path: string) => run(`get ${object} -o`, `jsonpath={${path}}`);
  return {
    run,
    create,
    field,
    rolledOut: (object: string) => run(`rollout status ${object} --timeout=60s`),
    restartedAt: (name: string) =>
      field(`deployment/${name}`, String.raw`.spec.template.metadata.annotations.kubectl\.kubernetes\.io/restartedAt`),
    /** The object without its status, its namespace, and what counts or names its changes. */
    async stored(object: string): Promise<Json> {
      const text = (await run(`get ${object} -o json`)).replaceAll(namespace, "NAMESPACE");
      const all = mapAt(withoutOwners(comparable(JSON.parse(text))));
      const { "deprecated.daemonset.template.generation": _, ...annotations } = mapAt(all, "annotations");
      return { ...all, annotations };
    },
  };
}
