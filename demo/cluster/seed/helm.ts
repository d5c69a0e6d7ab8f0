// Seeds the Helm release `blog` in the namespace `web`, with two revisions stored as Helm stores them.
import { gzipSync } from "node:zlib";
import { clusterGroup } from "../../sign-in/section.ts";
import type { JsonObject } from "../json.ts";

export interface SampleRevision {
  readonly name: string;
  readonly revision: number;
  readonly status: string;
  readonly description?: string;
  readonly objects: readonly JsonObject[];
  readonly values?: JsonObject;
  readonly hooks?: JsonObject[];
  readonly chartVersion?: string;
  readonly isServerSide?: boolean;
}

const namespace = "web";
const base64 = (text: string): string => Buffer.from(text).toString("base64");

export function revisionSecret(sample: SampleRevision) {
  const { name, revision, status, objects, values = {}, hooks = [] } = sample;
  const release = {
    name,
    namespace,
    version: revision,
    config: values,
    hooks,
    ...(sample.isServerSide === true && { apply_method: "ssa" }),
    info: { status, description: sample.description ?? (revision === 1 ? "Install complete" : "Upgrade complete") },
    chart: {
      metadata: { apiVersion: "v2", name, version: sample.chartVersion ?? `1.${revision}.0` },
      values: { replicas: 2 },
    },
    manifest: objects.map((object) => `---\n${JSON.stringify(object)}\n`).join(""),
  };
  const labels = { owner: "helm", name, status, version: String(revision) };
  return {
    apiVersion: "v1",
    kind: "Secret",
    type: "helm.sh/release.v1",
    metadata: { name: `sh.helm.release.v1.${name}.v${revision}`, namespace, labels },
    data: { release: base64(gzipSync(JSON.stringify(release), { level: 1 }).toString("base64")) },
  };
}

function blog(revision: number, status: string): SampleRevision {
  const [tag, password] = [`v${revision}`, `sample-password-${revision}`];
  const metadata = {
    name: "blog",
    namespace,
    labels: { "app.kubernetes.io/managed-by": "Helm" },
    annotations: { "meta.helm.sh/release-name": "blog", "meta.helm.sh/release-namespace": namespace },
  };
  const labels = { app: "blog" };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "blog", image: `registry.example/blog:${tag}` }] },
  };
  const objects = [
    { apiVersion: "v1", kind: "Secret", metadata, data: { password: base64(password) } },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { replicas: 2, selector: { matchLabels: labels }, template },
    },
  ];
  return { name: "blog", revision, status, objects, values: { image: { tag }, database: { password } } };
}

export function helmSample(): readonly JsonObject[] {
  const deployed = blog(2, "deployed");
  const revisions = [blog(1, "superseded"), deployed].map(revisionSecret);
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    ...deployed.objects,
    ...revisions,
    engineersRead,
  ];
}

const rbac = "rbac.authorization.k8s.io";
/** Releases are read with the rights of the person. */
const engineersRead: JsonObject = {
  apiVersion: `${rbac}/v1`,
  kind: "RoleBinding",
  metadata: { name: "acme:reader", namespace },
  roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "acme:reader" },
  subjects: [{ apiGroup: rbac, kind: "Group", name: clusterGroup("engineers") }],
};
