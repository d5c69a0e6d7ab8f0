// Two apps that deploy to the namespace marketing: `website` by Argo CD with self-heal, and `newsletter` by Flux.
import type { JsonObject } from "../cluster/json.ts";

const [argo, flux, rbac] = ["argoproj.io", "kustomize.toolkit.fluxcd.io", "rbac.authorization.k8s.io"];

const fluxSource = "source.toolkit.fluxcd.io";

export const fluxRepositoryUrl = "https://git.acme.example/deploy.git";
export const appsNamespace = "argocd";
const destination = "marketing";

export const revisions = [
  "4f2a9c1d7e3b58a6c0f1e2d3b4a5968778695a4b",
  "b81e07a3c5d9f2146e8a0b7c3d5f9e1a2c4b6d80",
] as const;

function commit(name: string, revision: string, version: string) {
  const labels = { "app.kubernetes.io/name": name };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "app", image: `registry.acme.example/marketing/${name}:${version}` }] },
  };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  return {
    revision,
    deployment: { apiVersion: "apps/v1", kind: "Deployment", metadata: { name, namespace: destination }, spec },
  };
}

export const repository = {
  "apps/website": [commit("website", revisions[0], "v1.0.0"), commit("website", revisions[1], "v1.1.0")],
  "apps/newsletter": [commit("newsletter", revisions[1], "v2.0.0")],
};

export function definition(group: string, version: string, kind: string): JsonObject {
  const names = { kind, singular: kind.toLowerCase(), plural: `${kind.toLowerCase().replace(/y$/, "ie")}s` };
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const subresources = kind.startsWith("App") ? {} : { status: {} };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${names.plural}.${group}` },
    spec: {
      group,
      scope: "Namespaced",
      names,
      versions: [{ name: version, served: true, storage: true, schema, subresources }],
    },
  };
}

export const definitions = [
  definition(argo, "v1alpha1", "Application"),
  definition(argo, "v1alpha1", "AppProject"),
  definition(flux, "v1", "Kustomization"),
  definition(fluxSource, "v1", "GitRepository"),
];

const named = (apiVersion: string, kind: string, name: string) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: appsNamespace },
});

export const website = {
  ...named(`${argo}/v1alpha1`, "Application", "website"),
  spec: {
    project: "default",
    source: { repoURL: "https://git.acme.example/deploy.git", path: "apps/website", targetRevision: "main" },
    destination: { server: "https://kubernetes.default.svc", namespace: destination },
    syncPolicy: { automated: { selfHeal: true }, syncOptions: ["ServerSideApply=true"] },
  },
};

export const surroundings: readonly JsonObject[] = [
  ...[appsNamespace, destination].map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
  named("v1", "ConfigMap", "argocd-cm"),
  { ...named(`${argo}/v1alpha1`, "AppProject", "default"), spec: {} },
];

export const sampleApps: readonly JsonObject[] = [
  // It starts at the first commit, so that it has a revision to go back to.
  { ...website, operation: { sync: { revision: revisions[0] } } },
  {
    ...named(`${flux}/v1`, "Kustomization", "newsletter"),
    spec: {
      interval: "10m",
      path: "apps/newsletter",
      prune: false,
      sourceRef: { kind: "GitRepository", name: "deploy" },
    },
  },
  {
    ...named(`${fluxSource}/v1`, "GitRepository", "deploy"),
    spec: { interval: "10m", url: fluxRepositoryUrl, ref: { branch: "main" } },
  },
];

/** The group may do that with all apps, and view their two namespaces. */
export function appRights(group: string, verbs: string[]): readonly JsonObject[] {
  const [apiVersion, name] = [`${rbac}/v1`, "acme:apps"];
  const bound = (role: string) => ({
    apiVersion,
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: role },
    subjects: [{ apiGroup: rbac, kind: "Group", name: group }],
  });
  return [
    {
      apiVersion,
      kind: "ClusterRole",
      metadata: { name },
      rules: [
        { apiGroups: [argo, flux], resources: ["applications", "appprojects", "kustomizations"], verbs },
        { apiGroups: [fluxSource], resources: ["gitrepositories"], verbs },
      ],
    },
    { ...bound(name), kind: "ClusterRoleBinding", metadata: { name } },
    ...[appsNamespace, destination].map((namespace) => ({
      ...bound("view"),
      kind: "RoleBinding",
      metadata: { name, namespace },
    })),
  ];
}
