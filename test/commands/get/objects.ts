// The objects on which reads are compared with kubectl's. They don't change once their pods are ready.

export const namespaces = ["compared-a", "compared-b"] as const;
export const names = ["ant", "bee-10", "bee-9", "cod"];

const texts = ["100m", "1.5", "true", "a: b", "", "two\nlines\n", "*", "10.0.0.1", "2026-01-02", "<é>", "it's", "- x"];

const podSpec = (at: number) => ({
  containers: ["app", "proxy"].slice(0, 1 + (at % 2)).map((name) => ({
    name,
    image: `registry.test/${name}:v${at}`,
    ports: [{ containerPort: 8_000 + name.length + at }],
    env: [{ name: "MODE", value: `mode-${at}` }],
    resources: { requests: { cpu: "1m", memory: ["9Mi", "1000Ki", "10Mi", "2M"][at] } },
  })),
});

function objectsNamed(namespace: string, name: string, at: number): readonly object[] {
  const labels = {
    compared: "yes",
    "example.test/tier": at % 2 ? "web" : "db",
    rank: `${[10, 9, 200, 1][at]}`,
    ...(at < 2 && { extra: name }),
  };
  const metadata = { name, namespace, labels };
  const template = { metadata: { labels: { app: name } }, spec: podSpec(at) };
  return [
    { apiVersion: "v1", kind: "Pod", metadata, spec: podSpec(at) },
    {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata,
      data: Object.fromEntries(texts.map((text, n) => ["abcdefghijkl"[n], text])),
    },
    { apiVersion: "v1", kind: "Service", metadata, spec: { ports: [{ port: 80 + at }] } },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { replicas: 0, selector: { matchLabels: { app: name } }, template },
    },
    {
      apiVersion: "example.test/v1",
      kind: "Sprocket",
      metadata,
      spec: { teeth: 30 - at, parts: [[1, 2], [], { on: null }] },
    },
    {
      apiVersion: "v1",
      kind: "Event",
      metadata,
      involvedObject: { apiVersion: "v1", kind: "ConfigMap", name, namespace },
      type: "Warning",
      reason: "Compared",
      message: `about ${name}`,
      firstTimestamp: `2020-01-0${[3, 1, 4, 2][at]}T00:00:00Z`,
      lastTimestamp: `2020-01-0${[3, 1, 4, 2][at]}T00:00:00Z`,
    },
  ];
}

export const objects = namespaces.flatMap((namespace) =>
  names.flatMap((name, at) => objectsNamed(namespace, name, at)),
);

export const definition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "sprockets.example.test" },
  spec: {
    group: "example.test",
    scope: "Namespaced",
    names: { kind: "Sprocket", plural: "sprockets", shortNames: ["spr"], categories: ["gears"] },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
        additionalPrinterColumns: [{ name: "Teeth", type: "integer", jsonPath: ".spec.teeth" }],
      },
    ],
  },
};
