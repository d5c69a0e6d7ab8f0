// Manifests for the tests of the approval form: a Job, and 30 objects with one command among them.

const object = (apiVersion: string, kind: string, name: string, fields: object) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop" },
  ...fields,
});

const jobSpec = (command: readonly string[]) => ({
  template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "mysql:8.4", command }] } },
});

export const purgeJob = object("batch/v1", "Job", "purge", { spec: jobSpec(["mysql", "-e", "DROP TABLE invoices"]) });

function site(name: string) {
  const labels = { app: name };
  const containers = [{ name: "web", image: "nginx:1.27", envFrom: [{ secretRef: { name: "site-login" } }] }];
  const template = { metadata: { labels }, spec: { containers } };
  return [
    object("apps/v1", "Deployment", name, { spec: { replicas: 1, selector: { matchLabels: labels }, template } }),
    object("v1", "Service", name, { spec: { selector: labels, ports: [{ port: 80 }] } }),
  ];
}

export const sitePassword = "plum-Orchard-71";

export const thirtyObjects = [
  ...Array.from({ length: 13 }, (_, index) => site(`site-${index}`)).flat(),
  object("v1", "Secret", "site-login", { stringData: { login: sitePassword } }),
  object("networking.k8s.io/v1", "Ingress", "sites", { spec: { rules: [{ host: "sites.example.com" }] } }),
  object("v1", "ConfigMap", "sites", { data: { "site.conf": "server {\n  listen 80;\n}\n" } }),
  object("batch/v1", "CronJob", "sweep", {
    spec: { schedule: "0 3 * * *", jobTemplate: { spec: jobSpec(["sh", "-c", "rm -rf /uploads"]) } },
  }),
];

export const manifestOf = (objects: readonly object[]): string =>
  objects.map((item) => JSON.stringify(item)).join("\n---\n");
