// Builds a cluster, its apps and a repository in memory, for direct tests of planning a commit.
import assert from "node:assert/strict";
import { type JsonObject, textAt } from "../../../../src/core/json/json.ts";
import { type Kind, type Locator, type ObjectRef, pathOf } from "../../../../src/core/kube/kube.ts";
import type { Cluster, Clusters } from "../../../../src/core/ports/clusters.ts";
import type { GitRepository } from "../../../../src/core/ports/git.ts";
import type { PreviewedChange } from "../../../../src/core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../../src/core/refusal.ts";

const kindOf = (group: string, kind: string): Kind =>
  ({
    group,
    version: "v1",
    kind,
    resource: `${kind.toLowerCase()}s`,
    singular: kind.toLowerCase(),
    shortNames: [],
    namespaced: true,
  }) as unknown as Kind;

const kinds = [
  kindOf("apps", "Deployment"),
  kindOf("", "ConfigMap"),
  kindOf("batch", "Job"),
  kindOf("argoproj.io", "Application"),
  kindOf("kustomize.toolkit.fluxcd.io", "Kustomization"),
];

export function refOf(object: JsonObject): ObjectRef {
  const kind = kinds.find((one) => one.kind === object.kind);
  assert.ok(kind !== undefined);
  const said = (key: string) => textAt(object, "metadata", key);
  return { cluster: "prod", kind, namespace: said("namespace"), name: said("name"), uid: said("uid") };
}

export const repoURL = "https://git.example.com/acme/deploy.git";
export const head = "a".repeat(40);

/** The app `shop` deploys it. */
export const deployment = (replicas: number, more: JsonObject = {}): JsonObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", namespace: "shop", uid: "uid-web", labels: { "argocd.argoproj.io/instance": "shop" } },
  spec: { replicas, ...more },
});

export const configMap = (name: string, value = "new"): JsonObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace: "shop" },
  data: { value },
});

/** It syncs by itself, and has synced the head. */
export const application = (name: string, spec: JsonObject = {}): JsonObject => ({
  apiVersion: "argoproj.io/v1",
  kind: "Application",
  metadata: { name, namespace: "argocd", uid: `uid-${name}` },
  spec: {
    source: { repoURL, targetRevision: "main", path: name },
    destination: { name: "in-cluster", namespace: "shop" },
    syncPolicy: { automated: {} },
    ...spec,
  },
  status: {
    resources: [{ group: "apps", kind: "Deployment", namespace: "shop", name: "web" }],
    history: [{ revision: head }],
  },
});

export function changeFrom(before: JsonObject, after: JsonObject, subresource?: string): PreviewedChange {
  const object = refOf(before);
  const call = {
    method: "PATCH",
    path: pathOf(object, subresource),
    query: {},
    contentType: "application/merge-patch+json",
    body: after,
    guard: "body-metadata",
  } as const;
  return { kind: "object", operation: "update", object, call, before, after };
}

export const clusterDown = refuse("cluster-unreachable", "Cluster prod is unreachable.", "Try again in a moment.");
export const hostDown = refuse("target-unreachable", "The Git host is unreachable.", "Try again in a moment.");

interface ClusterOptions {
  /** Reads of this kind are refused with `clusterDown`. */
  readonly unreadable?: string;
  readonly mayWrite?: Cluster["mayWrite"];
}

/** One cluster, `prod`, which looks the same to every caller. */
export function clustersWith(objects: readonly JsonObject[], { unreadable, mayWrite }: ClusterOptions = {}): Clusters {
  const ofKind = ({ kind }: Kind) => objects.filter((one) => one.kind === kind);
  const cluster = {
    info: { name: "prod", environment: "production" },
    kinds: async () => kinds,
    kindOfManifest: async (_: string, kind: string) => kinds.find((one) => one.kind === kind),
    health: async () => ({ reachable: true, version: "v1.33.0", message: "" }),
    read: async ({ kind, name }: Locator) =>
      kind.kind === unreadable ? clusterDown : (ofKind(kind).find((one) => refOf(one).name === name) ?? null),
    list: async ({ kind }: { readonly kind: Kind }) =>
      kind.kind === unreadable ? clusterDown : { items: ofKind(kind) },
    preview: async () => null,
    hide: (shown: readonly unknown[]) => shown,
    mayRead: async () => true,
    mayWrite,
  } as unknown as Cluster;
  const clusters: Clusters = {
    all: () => [cluster.info],
    get: (name) => (name === "prod" ? cluster : null),
    as: () => clusters,
  };
  return clusters;
}

export const noClusters: Clusters = { all: () => [], get: () => null, as: () => noClusters };

export const repositoryWith = (over: Partial<GitRepository> = {}): GitRepository =>
  ({
    system: "gitea",
    identity: "https://git.example.com",
    clusters: [],
    settings: { name: "acme/deploy", delivery: "commit", branches: [], places: [], allowedRemotes: [] },
    matches: (url: string) => url === repoURL,
    head: async () => ({ branch: "main", commit: head }),
    commitsBetween: async () => ({ commits: [], isComplete: true }),
    obstacles: async () => [],
    withTree: (commit: string, use: (directory: string) => unknown) => use(commit),
    ...over,
  }) as unknown as GitRepository;

export function refusalIn(result: unknown): Refusal {
  assert.ok(isRefusal(result), `not refused: ${JSON.stringify(result)}`);
  return result;
}
