// Builds a small application, with one object for each relation that the forecast follows.
import { namespace } from "../../demo/cluster/seed/workload.ts";
import { object } from "../dispatch/affected/objects.ts";

export const at = (name) => `lab/${name}`;

export function app(
  name,
  { kind = "Deployment", replicas = 2, container = {}, pod = {}, spec = {}, labels = {} } = {},
) {
  const containers = [
    { name, image: `registry.example/${name}:1`, ports: [{ name: "http", containerPort: 8080 }], ...container },
  ];
  const template = { metadata: { labels: { app: name, ...labels } }, spec: { containers, ...pod } };
  const count = kind === "DaemonSet" ? {} : { replicas };
  return object("apps/v1", kind, at(name), {
    spec: { ...count, selector: { matchLabels: { app: name } }, template, ...spec },
  });
}

export const service = (name, selector = { app: name }) =>
  object("v1", "Service", at(name), { spec: { selector, ports: [{ name: "http", port: 80, targetPort: "http" }] } });

export const route = (path, name) => ({
  path,
  pathType: "Prefix",
  backend: { service: { name, port: { number: 80 } } },
});

const probe = { httpGet: { path: "/", port: 8080 } };
const claimTemplate = {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};
const jobTemplate = {
  spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "report", image: "report:1" }] } } },
};

export const lab = [
  namespace("lab", {}),
  app("till", {
    replicas: 3,
    labels: { tier: "front" },
    container: {
      env: [
        { name: "STOCK_URL", value: "http://stock:80" },
        { name: "TAX", valueFrom: { configMapKeyRef: { name: "rates", key: "tax" } } },
      ],
      readinessProbe: probe,
      livenessProbe: probe,
      resources: { limits: { memory: "1Gi" } },
    },
  }),
  app("stock"),
  app("ledger", {
    kind: "StatefulSet",
    spec: {
      serviceName: "ledger",
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete", whenScaled: "Delete" },
      volumeClaimTemplates: [claimTemplate],
    },
  }),
  service("till", { app: "till", tier: "front" }),
  service("stock"),
  object("v1", "ConfigMap", at("rates"), { data: { tax: "19", note: "none" } }),
  object("v1", "ConfigMap", at("spare"), { data: { a: "1" } }),
  object("v1", "ResourceQuota", at("quota"), { spec: { hard: { pods: "100" } } }),
  object("policy/v1", "PodDisruptionBudget", at("till"), {
    spec: { minAvailable: 2, selector: { matchLabels: { app: "till" } } },
  }),
  object("autoscaling/v2", "HorizontalPodAutoscaler", at("ledger"), {
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "StatefulSet", name: "ledger" },
      minReplicas: 1,
      maxReplicas: 4,
    },
  }),
  object("networking.k8s.io/v1", "Ingress", at("door"), {
    spec: { rules: [{ host: "lab.example", http: { paths: [route("/pay", "till"), route("/stock", "stock")] } }] },
  }),
  object("batch/v1", "CronJob", at("report"), { spec: { schedule: "0 2 * * *", jobTemplate } }),
];

export const patch = (target, body, type = "merge") =>
  `patch ${at(target)} --type ${type} -p '${JSON.stringify(body)}'`;
