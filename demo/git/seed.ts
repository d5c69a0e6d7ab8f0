// The repository acme/deploy, with two services of the namespace marketing, and the Argo CD applications that follow it.
import type { JsonObject } from "../cluster/json.ts";
import { appsNamespace } from "../gitops/seed.ts";

export const repositoryName = "acme/deploy";
/** As Argo CD knows it. The configuration lists it as an alias, because the fake host's port changes with each start. */
export const repositoryUrl = `https://git.acme.example/${repositoryName}.git`;
export const serviceNamespace = "marketing";
export const services = { coupons: "v1.4.0", referrals: "v3.0.2" };

export const imageOf = (name: string, tag: string): string => `registry.acme.example/marketing/${name}:${tag}`;
export const manifestPath = (name: string): string => `apps/${name}/deployment.yaml`;

export const manifestOf = (name: string, tag: string): string => `# Argo CD deploys this file.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
  namespace: ${serviceNamespace}
spec:
  replicas: 2 # one for each zone
  selector:
    matchLabels:
      app.kubernetes.io/name: ${name}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ${name}
    spec:
      containers:
        - name: app
          image: ${imageOf(name, tag)}
`;

export const firstFiles: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(services).map(([name, tag]) => [manifestPath(name), manifestOf(name, tag)]),
);

export type SyncMode = "automated" | "manual";

/** It deploys the folder `apps/NAME` of the branch main. */
export function applicationOf(name: string, sync: SyncMode, repoURL = repositoryUrl): JsonObject {
  return {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    metadata: { name, namespace: appsNamespace },
    spec: {
      project: "default",
      source: { repoURL, path: `apps/${name}`, targetRevision: "main" },
      destination: { server: "https://kubernetes.default.svc", namespace: serviceNamespace },
      ...(sync === "automated" && { syncPolicy: { automated: { selfHeal: true } } }),
    },
  };
}
