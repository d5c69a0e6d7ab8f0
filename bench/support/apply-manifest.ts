// Builds the manifests of the `apply` benchmark. Every third object is a Deployment without pods, and the others are ConfigMaps.

interface Manifest {
  readonly namespace: string;
  readonly objects: number;
  /** Each version changes every object. */
  readonly version: number;
}

export function applyManifest({ namespace, objects, version }: Manifest): string {
  const documents = Array.from({ length: objects }, (_, index) =>
    (index % 3 === 0 ? deployment : configMap)({ name: `part-${index}`, namespace }, version),
  );
  return documents.map((document) => JSON.stringify(document)).join("\n---\n");
}

interface Metadata {
  readonly name: string;
  readonly namespace: string;
}

function deployment(metadata: Metadata, version: number): object {
  const labels = { app: metadata.name };
  const container = {
    name: "app",
    image: `registry.test/app:v${version}`,
    readinessProbe: { httpGet: { port: 80 } },
    resources: { requests: { cpu: "1m", memory: "1Mi" }, limits: { memory: "64Mi" } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const spec = { replicas: 0, selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata, spec };
}

function configMap(metadata: Metadata, version: number): object {
  const entries = Array.from({ length: 12 }, (_, index) => [`setting${index}`, `value ${index} of ${metadata.name}`]);
  const data = { ...Object.fromEntries(entries), version: String(version) };
  return { apiVersion: "v1", kind: "ConfigMap", metadata, data };
}
