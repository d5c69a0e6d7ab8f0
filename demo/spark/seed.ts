// Spark in the namespace `data`: a job whose executors lack overhead, and a schedule.
import type { JsonObject } from "../cluster/json.ts";
import type { ObjectAccess } from "../cluster/objects.ts";
import { watchedLabel } from "./operator.ts";

const group = "sparkoperator.k8s.io";
const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };

const definition = (kind: string, shortName: string): JsonObject => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `${kind.toLowerCase()}s.${group}` },
  spec: {
    group,
    scope: "Namespaced",
    names: { kind, singular: kind.toLowerCase(), plural: `${kind.toLowerCase()}s`, shortNames: [shortName] },
    versions: [{ name: "v1beta2", served: true, storage: true, schema, subresources: { status: {} } }],
  },
});

export const sparkDefinitions = [
  definition("SparkApplication", "sparkapp"),
  definition("ScheduledSparkApplication", "scheduledsparkapp"),
];

const specOf = (name: string, needs: string): JsonObject => ({
  type: "Python",
  mode: "cluster",
  sparkVersion: "4.0.1",
  image: "registry.example/data/spark-jobs:v3.8.0",
  mainApplicationFile: `local:///opt/jobs/${name}.py`,
  sparkConf: { "spark.demo.needs": needs },
  driver: { cores: 1, memory: "2g", serviceAccount: "spark" },
  executor: { instances: 3, cores: 2, memory: "4g", memoryOverhead: "1g" },
});

export function sparkApplication(name: string, needs: string, namespace = "data"): JsonObject {
  return {
    apiVersion: `${group}/v1beta2`,
    kind: "SparkApplication",
    metadata: { name, namespace },
    spec: specOf(name, needs),
  };
}

export function sparkSamples(namespace = "data"): readonly JsonObject[] {
  const spec = { schedule: "30 2 * * *", timeZone: "UTC", template: specOf("daily-revenue", "executor heap 2g") };
  return [
    sparkApplication("orders-rollup", "executor overhead 2g", namespace),
    {
      apiVersion: `${group}/v1beta2`,
      kind: "ScheduledSparkApplication",
      metadata: { name: "daily-revenue", namespace },
      spec,
    },
  ];
}

export function seedSpark(objects: ObjectAccess): void {
  objects.edit({ kind: "Namespace", name: "data" }, { metadata: { labels: { [watchedLabel]: "enabled" } } });
  for (const object of [...sparkDefinitions, ...sparkSamples()]) objects.put(object);
}

export const demoPrices = `prices: # made up; for one hour of what pods request
  currency: EUR
  cpuHour: 0.04
  memoryGiBHour: 0.005
`;
