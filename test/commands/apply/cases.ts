// Test cases for `apply` on existing objects: how each object was created, and the manifest applied to it.

/** How an object came to be, or was changed: the words of kubectl before `-f -`, or Helm. */
export type Maker = readonly string[] | "helm";

export interface Step {
  readonly by: Maker;
  readonly object: CaseManifest;
}

export interface ApplyCase {
  /** Also the object's name. */
  readonly name: string;
  readonly made: readonly Step[];
  readonly applied: CaseManifest;
  /** With --force-conflicts. */
  readonly force?: true;
}

type Map = Readonly<Record<string, unknown>>;
/** A manifest without name and namespace. */
export type CaseManifest = Map & { readonly apiVersion: string; readonly kind: string; readonly metadata?: Map };

// Under its own name, `kubectl create` loses its fields to the bot, and not to kubectl. `fields.real.ts` has those cases.
const create = ["create", "--field-manager=installer"] as const;
const clientSide = ["apply"] as const;
const serverSide = ["apply", "--server-side"] as const;
const otherSide = ["apply", "--server-side", "--field-manager=pipeline"] as const;
const replace = ["replace", "--field-manager=editor"] as const;

const settings = (data: Map, metadata: Map = {}): CaseManifest => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata,
  data,
});

const first = settings({ keep: "1", change: "1", gone: "1" }, { labels: { keep: "1", gone: "1" } });
const makers: Readonly<Record<string, readonly Step[]>> = {
  created: [{ by: create, object: first }],
  "created-saved": [{ by: ["create", "--save-config"], object: first }],
  replaced: [
    { by: create, object: settings({ keep: "0" }) },
    { by: replace, object: first },
  ],
  "client-side": [{ by: clientSide, object: first }],
  "client-side-twice": [
    { by: clientSide, object: settings({ keep: "0", older: "1" }) },
    { by: clientSide, object: first },
  ],
  "client-side-named": [{ by: ["apply", "--field-manager=pipeline"], object: first }],
  "server-side": [{ by: serverSide, object: first }],
  "server-side-other": [{ by: otherSide, object: first }],
  "client-then-server": [
    { by: clientSide, object: settings({ keep: "0", gone: "1" }) },
    { by: serverSide, object: first },
  ],
  edited: [
    { by: clientSide, object: first },
    { by: replace, object: settings({ keep: "1", change: "theirs", gone: "1" }, { labels: { keep: "1", gone: "1" } }) },
  ],
  helm: [{ by: "helm", object: first }],
};

const wishes: Readonly<Record<string, CaseManifest>> = {
  same: first,
  added: settings({ keep: "1", change: "1", gone: "1", new: "1" }, { labels: { keep: "1", gone: "1", new: "1" } }),
  changed: settings({ keep: "1", change: "2", gone: "1" }, { labels: { keep: "1", gone: "1" } }),
  removed: settings({ keep: "1", change: "1" }, { labels: { keep: "1" } }),
  nulled: settings({ keep: "1", change: null }, { labels: null, annotations: { note: "1" } }),
};

const ofSettings = Object.entries(makers).flatMap(([maker, made]) =>
  Object.entries(wishes).map(([wish, applied]): ApplyCase => ({ name: `${maker}-${wish}`, made, applied })),
);

const forced = ["replaced", "server-side-other", "helm"].map(
  (maker): ApplyCase => ({
    name: `${maker}-forced`,
    made: makers[maker] ?? [],
    applied: settings({ keep: "1", change: "2" }),
    force: true,
  }),
);

/** Never more than none: controllers that count pods would write in between. */
const workload = (container: Map, pod: Map = {}, spec: Map = {}): CaseManifest => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  spec: {
    replicas: 0,
    selector: { matchLabels: { app: "one" } },
    template: {
      metadata: { labels: { app: "one" } },
      spec: { containers: [{ name: "app", image: "app:1", ...container }], ...pod },
    },
    ...spec,
  },
});
const sidecar = { name: "proxy", image: "proxy:1" };
const env = (...names: readonly string[]) => ({ env: names.map((name) => ({ name, value: "1" })) });
const ports = (...all: readonly number[]) => ({ ports: all.map((containerPort) => ({ containerPort })) });

const ofWorkloads: readonly (readonly [string, CaseManifest, CaseManifest])[] = [
  ["env-removed", workload(env("A", "B")), workload(env("A"))],
  ["env-order", workload(env("A", "B")), workload(env("B", "A"))],
  ["env-all-removed", workload(env("A", "B")), workload({})],
  ["port-removed", workload(ports(80, 81)), workload(ports(81))],
  ["port-added", workload(ports(80)), workload(ports(80, 81))],
  ["limits-removed", workload({ resources: { limits: { cpu: "1", memory: "1Gi" } } }), workload({})],
  [
    "limit-changed",
    workload({ resources: { limits: { cpu: "1" } } }),
    workload({ resources: { limits: { cpu: "2" } } }),
  ],
  ["args-changed", workload({ args: ["a", "b"] }), workload({ args: ["b"] })],
  ["pull-policy-left", workload({ imagePullPolicy: "Always" }), workload({})],
  [
    "container-removed",
    workload({}, { containers: [{ name: "app", image: "app:1" }, sidecar] }),
    workload({ image: "app:2" }),
  ],
  ["container-added", workload({}), workload({}, { containers: [sidecar, { name: "app", image: "app:1" }] })],
  [
    "volume-removed",
    workload({ volumeMounts: [{ name: "a", mountPath: "/a" }] }, { volumes: [{ name: "a", emptyDir: {} }] }),
    workload({}),
  ],
  ["strategy-changed", workload({}, {}, { strategy: { type: "Recreate" } }), workload({})],
  ["seconds-removed", workload({}, { terminationGracePeriodSeconds: 5 }, { minReadySeconds: 5 }), workload({})],
];

const service = (names: readonly string[], selector: Map = { app: "one" }): CaseManifest => ({
  apiVersion: "v1",
  kind: "Service",
  spec: { selector, ports: names.map((name, index) => ({ name, port: 80 + index })) },
});
const others: readonly (readonly [string, CaseManifest, CaseManifest])[] = [
  ["service-port-removed", service(["http", "admin"]), service(["http"])],
  ["service-port-renamed", service(["http"]), service(["web"])],
  ["service-selector", service(["http"], { app: "one", old: "1" }), service(["http"], { app: "one" })],
  [
    "secret-removed",
    { apiVersion: "v1", kind: "Secret", stringData: { keep: "1", gone: "1" } },
    { apiVersion: "v1", kind: "Secret", stringData: { keep: "2" } },
  ],
  [
    "account-annotations",
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { annotations: { keep: "1", gone: "1" } } },
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { annotations: { keep: "1" } } },
  ],
  [
    "custom-removed",
    { apiVersion: "tables.example/v1", kind: "Shelf", spec: { keep: 1, gone: { deep: [1, 2] }, set: ["a", "b"] } },
    { apiVersion: "tables.example/v1", kind: "Shelf", spec: { keep: 2, set: ["b"] } },
  ],
];

const made = (
  by: Maker,
  [name, object, applied]: readonly [string, CaseManifest, CaseManifest],
  of: string,
): ApplyCase => ({
  name: `${name}-${of}`,
  made: [{ by, object }],
  applied,
});

export const cases: readonly ApplyCase[] = [
  ...ofSettings,
  ...forced,
  ...[...ofWorkloads, ...others].map((one) => made(clientSide, one, "client-side")),
  ...ofWorkloads.slice(0, 4).map((one) => made(create, one, "created")),
  ...ofWorkloads.slice(0, 4).map((one) => made(serverSide, one, "server-side")),
];

/** What the custom objects above need. */
export const definition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "shelves.tables.example" },
  spec: {
    group: "tables.example",
    scope: "Namespaced",
    names: { plural: "shelves", singular: "shelf", kind: "Shelf" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
};
