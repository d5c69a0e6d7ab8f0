// Builds a web server of one pod, with a Service, a ConfigMap and a Secret.
import type { JsonObject } from "../../../src/core/json/json.ts";
import { object } from "../../dispatch/affected/objects.ts";
import { busybox } from "../../node/images.ts";
import type { Start } from "./cases.ts";

/** Each pod answers with its namespace, because an address of a deleted pod may go to another application. */
export function buildApplication(namespace: string, start: Start): readonly JsonObject[] {
  const { volume = { emptyDir: {} }, strategy = "RollingUpdate", targetPort = "http" } = start;
  const path = `${namespace}/app`;

  const container = {
    name: "app",
    image: busybox,
    command: ["sh", "-c", `cd /tmp; printf ${namespace} >index.html; httpd -p 8081; exec httpd -f -p 8080`],
    ports: [
      { name: "http", containerPort: 8080 },
      { name: "admin", containerPort: 8081 },
    ],
    readinessProbe: { httpGet: { path: "/", port: 8080 }, periodSeconds: 2, timeoutSeconds: 10 },
    volumeMounts: [{ name: "files", mountPath: "/files" }],
  };
  const template = {
    metadata: { labels: { app: "app", tier: "front" } },
    spec: { containers: [container], volumes: [{ name: "files", ...volume }], terminationGracePeriodSeconds: 1 },
  };

  const values = { tax: "19", note: "none" };
  return [
    object("v1", "Namespace", namespace),
    object("v1", "ConfigMap", path, { data: values }),
    object("v1", "Secret", path, { stringData: values }),
    object("v1", "Service", path, { spec: { selector: { app: "app" }, ports: [{ port: 80, targetPort }] } }),
    object("apps/v1", "Deployment", path, {
      spec: { replicas: 1, selector: { matchLabels: { app: "app" } }, strategy: { type: strategy }, template },
    }),
  ];
}
