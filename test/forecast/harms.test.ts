// Tests what the forecast says of harmful changes, and that it is silent about harmless ones.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { harmRules } from "../../src/cli/init/harm-rules.ts";
import { boundToDeleted } from "../../src/dispatch/plan/newly-deleted.ts";
import { controllerNotes } from "../../src/kubernetes/gitops/claimed-owners.ts";
import { openVerbHarness } from "../commands/harness.ts";
import { object } from "../dispatch/affected/objects.ts";
import { app, at, lab, patch, route, service } from "./objects.ts";

const databases = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "databases.db.example", {
  spec: {
    group: "db.example",
    scope: "Namespaced",
    names: { kind: "Database", plural: "databases", singular: "database" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
});

const gate = (backend) => ({
  tls: [{ hosts: ["*.lab.example"], secretName: "gate-tls" }],
  rules: [{ host: "gate.lab.example", http: { paths: [route("/", backend)] } }],
});

const further = [
  app("solo", { kind: "StatefulSet", replicas: 1, container: { envFrom: [{ configMapRef: { name: "flags" } }] } }),
  app("agent", { kind: "DaemonSet" }),
  service("solo"),
  object("v1", "ConfigMap", at("flags"), { data: { FAST: "1", SAFE: "1" } }),
  object("v1", "Secret", at("gate-tls"), { data: { "tls.crt": "eA==", "tls.key": "eA==" } }),
  object("networking.k8s.io/v1", "Ingress", at("gate"), { spec: gate("solo") }),
];

const harness = await openVerbHarness({}, [databases, ...lab, ...further]);
after(() => harness.close());

const tillPods = harness.sample.objects
  .list("Pod", "lab")
  .flatMap(({ metadata }) => (metadata.labels.app === "till" ? metadata.name : []));

const agents = harness.sample.objects
  .list("Pod", "lab")
  .filter(({ metadata }) => metadata.labels.app === "agent").length;

async function plan(text, manifest) {
  const planned = await harness.plan(text, manifest && JSON.stringify(manifest));
  assert.ok(planned.digest, `${text}: ${planned.message}`);
  return planned;
}

const harmsOf = ({ risks }) =>
  risks.filter(({ isIndirect }) => isIndirect).map(({ level, kind, says }) => `${level} ${kind}: ${says}`);
const placesOf = ({ affects = {} }) => Object.values(affects).flat();
const template = (spec) => ({ spec: { template: spec } });
const container = (name, fields) => template({ spec: { containers: [{ name, ...fields }] } });
const newPods = template({ metadata: { annotations: { note: "new" } } });
const firstContainer = "/spec/template/spec/containers/0";
const secretKeyRef = { name: "gate-tls", key: "ca.crt" };
const servicePort = (fields) => ({ spec: { ports: [{ name: "http", port: 80, ...fields }] } });
const paths = (...all) => ({ spec: { rules: [{ host: "lab.example", http: { paths: all } }] } });
const staleOwner = {
  metadata: { ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "rates", uid: "old" }] },
};
const tillCut = [
  "high outage: Service till would select 0 pods, now 3.",
  "high outage: Ingress door routes to Service till.",
];

for (const [text, ...expected] of [
  [patch("service/till", { spec: { selector: { app: "til" } } }), ...tillCut],
  [patch("deployment/till", template({ metadata: { labels: { tier: "back" } } })), ...tillCut],
  [`scale ${at("till")} 0`, ...tillCut],
  [`delete ${at("deployment/till")}`, ...tillCut],
  [
    patch("service/stock", servicePort({ targetPort: 8081 })),
    "high outage: Port 80 of Service stock would lead to port 8081, which none of its pods declares.",
    "high outage: Ingress door routes to Service stock.",
  ],
  [
    patch("deployment/stock", container("stock", { ports: [{ name: "web", containerPort: 8080 }] }), "strategic"),
    "high outage: Port 80 of Service stock would lead to port http, which none of its pods declares.",
    "high outage: Ingress door routes to Service stock.",
  ],
  [
    `delete ${at("service/stock")}`,
    "high outage: Service stock no longer leads to its 2 pods.",
    "high outage: Ingress door routes to Service stock.",
    "medium connection-cut: Service stock is still named by Deployment till.",
  ],
  [patch("ingress/door", paths(route("/stock", "stock"))), "high outage: lab.example/pay is no longer routed."],
  [
    patch("ingress/door", paths(route("/pay", "til"), route("/stock", "stock"))),
    "high outage: lab.example/pay would lead to Service til, which does not exist.",
  ],
  [
    `delete ${tillPods.map((name) => at(`pod/${name}`)).join(" ")}`,
    "high outage: No pod of Deployment till is left until new ones are ready: all 3 go at once.",
    "medium pdb-blocks: The disruption budget of Deployment till is ignored: it lets 1 pod go, and this deletes 3.",
    "low all-pods-restart: Every pod of Deployment till is replaced.",
  ],
  [
    `delete ${at("configmap/rates")}`,
    "high cannot-start: Deployment till needs ConfigMap rates, so new pods can't start.",
  ],
  [
    patch("configmap/rates", { data: { tax: null } }),
    "high cannot-start: Deployment till needs the key tax of ConfigMap rates, so new pods can't start.",
  ],
  [
    patch("deployment/stock", template({ spec: { serviceAccountName: "nobody" } })),
    "high cannot-start: ServiceAccount nobody does not exist, so the new pods of Deployment stock can't start.",
  ],
  [
    patch("deployment/stock", {
      spec: {
        strategy: { type: "Recreate", rollingUpdate: null },
        template: { spec: { nodeSelector: { gpu: "yes" } } },
      },
    }),
    "high outage: Service stock would select 0 pods, now 2.",
    "high outage: Ingress door routes to Service stock.",
    "high cannot-start: No node takes the new pods of Deployment stock: each lacks a label that they ask for, or is tainted or cordoned.",
  ],
  [
    patch("configmap/spare", staleOwner),
    "high deletion: ConfigMap spare is deleted at once, because its owner does not exist.",
  ],
  [
    patch("statefulset/ledger", { spec: { ordinals: { start: 1 } } }),
    "high data-loss: StatefulSet ledger deletes 1 claim, with its data.",
    "high deletion: This change of StatefulSet ledger deletes persistentvolumeclaims.",
  ],
  [
    patch("deployment/stock", { spec: { strategy: { type: "Recreate", rollingUpdate: null }, ...newPods.spec } }),
    "medium outage: No pod of Deployment stock is left until new ones are ready: its strategy is Recreate.",
  ],
  [
    patch("deployment/stock", { spec: { strategy: { rollingUpdate: { maxUnavailable: 2 } }, ...newPods.spec } }),
    "medium outage: No pod of Deployment stock is left until new ones are ready: its strategy lets all go at once.",
  ],
  [
    `restart ${at("solo")}`,
    "medium outage: No pod of StatefulSet solo is left until new ones are ready: it has one replica.",
  ],
  [
    patch("daemonset/agent", template({ spec: { nodeSelector: { "kubernetes.io/hostname": "node-1" } } })),
    `medium scale-down: DaemonSet agent leaves ${agents - 1} of its ${agents} nodes, and deletes ${agents - 1} pods there.`,
  ],
  [
    patch("deployment/stock", container("stock", { readinessProbe: { tcpSocket: { port: 8081 } } }), "strategic"),
    "medium cannot-start: The readiness probe of container stock asks port 8081, which its pod does not declare. New pods fail unless something listens there.",
  ],
  [
    patch("deployment/stock", container("stock", { readinessProbe: { tcpSocket: { port: "web" } } }), "strategic"),
    "high cannot-start: The readiness probe of container stock asks port web, which it lacks, so new pods never get ready.",
  ],
  [
    patch(
      "deployment/stock",
      [{ op: "replace", path: `${firstContainer}/ports/0/containerPort`, value: 8008 }],
      "json",
    ),
    "medium unknown-effect: Port http of container stock would be 8008, now 8080. The bot can't tell whether its program listens there.",
  ],
  [
    patch("deployment/stock", container("stock", { env: [{ name: "CA", valueFrom: { secretKeyRef } }] }), "strategic"),
    "high cannot-start: Secret gate-tls has no key ca.crt, so the new pods of Deployment stock can't start.",
    "high secret-reference: A secret goes into CA (from Secret gate-tls, key ca.crt).",
  ],
  [
    patch("pdb/till", { spec: { minAvailable: "70%" } }),
    "medium pdb-blocks: PodDisruptionBudget till lets no pod go. No node that runs its 3 pods can be drained.",
  ],
  [`delete ${at("secret/gate-tls")}`, "high outage: Ingress gate loses its certificate with Secret gate-tls."],
  [
    patch("ingress/gate", { spec: { tls: null } }),
    "high outage: Ingress gate no longer has a certificate for gate.lab.example.",
  ],
  [
    patch("ingress/gate", { spec: { tls: [{ hosts: ["gate.lab.example"], secretName: "other" }] } }),
    "low unknown-effect: The bot can't tell whether Ingress gate gets a valid certificate for gate.lab.example.",
  ],
  [
    patch("configmap/flags", { data: null }),
    "medium setting-removal: New pods of StatefulSet solo start without the keys FAST and SAFE of ConfigMap flags.",
  ],
  [
    `delete ${at("pvc/data-ledger-0")}`,
    "medium deletion: Pod ledger-0 uses PersistentVolumeClaim data-ledger-0, which stays until no pod uses it. The next pod of StatefulSet ledger gets a new claim.",
  ],
  [
    patch("pod/solo-0", { metadata: { labels: { app: null } } }),
    "high outage: Service solo would select 0 pods, now 1.",
    "high outage: Ingress gate routes to Service solo.",
    "high cannot-start: Pod solo-0 leaves StatefulSet solo, which can't replace it while its name is taken.",
  ],
  [
    patch("cronjob/report", { spec: { suspend: true } }),
    "low schedule-pause: report starts no Job until it is resumed.",
  ],
  [
    patch("cronjob/report", { spec: { schedule: "* 2 * * *" } }),
    "high schedule-change: report runs 60 times a day, now once.",
  ],
  [
    patch("cronjob/report", { spec: { schedule: "@weekly" } }),
    "low schedule-change: report runs once a week, now 7 times.",
  ],
  [
    patch(
      "deployment/till",
      container("till", { readinessProbe: null, livenessProbe: null, resources: null }),
      "strategic",
    ),
    "medium safeguard-removal: Removes the readiness and liveness probes, and the memory limit of container till.",
  ],
  [
    patch("deployment/stock", template({ spec: { schedulerName: "other" } })),
    "low unknown-effect: The bot can't tell what spec.template.spec.schedulerName of Deployment stock will do.",
  ],
  [
    patch("resourcequota/quota", { spec: { hard: { pods: "1" } } }),
    "high cannot-start: ResourceQuota quota refuses the next pods of Deployment stock, Deployment till, StatefulSet ledger and 3 more: its limit for pods is 1, with 11 in use.",
  ],
])
  test(`the forecast of ${text}`, async () => assert.deepEqual(harmsOf(await plan(text)), expected));

test("harmless changes get no risk from the forecast", async () => {
  for (const text of [
    `restart ${at("till")}`,
    `scale ${at("till")} 5`,
    `scale ${at("till")} 2`,
    `set image ${at("till")} till=registry.example/till:2`,
    `set env ${at("till")} MODE=slow`,
    `delete ${at(`pod/${tillPods[0]}`)}`,
    `delete ${at("configmap/spare")}`,
    patch("configmap/rates", { data: { note: null } }),
    patch("service/till", { spec: { selector: { tier: null } } }),
    patch("service/till", servicePort({ targetPort: 8080 })),
    patch("ingress/door", paths(route("/pay", "till"), route("/", "stock"))),
    patch("pdb/till", { spec: { minAvailable: "60%" } }),
    patch("configmap/flags", { data: { FAST: "0" } }),
    patch("deployment/stock", container("stock", { readinessProbe: { tcpSocket: { port: "http" } } }), "strategic"),
    `restart ${at("ledger")}`,
    patch("cronjob/report", { spec: { schedule: "30 3 * * *" } }),
    patch("deployment/till", { metadata: { labels: { team: "a" } }, spec: { minReadySeconds: 5 } }),
  ])
    assert.deepEqual(harmsOf(await plan(text)), [], text);
});

test("under the rules of init, pausing a CronJob is no harm, and running it each minute is", async () => {
  const [{ when }] = harmRules({ cluster: "staging", count: 1 }, []);
  const listHarms = async (text) =>
    (await plan(text)).risks.flatMap(({ kind, isKnown }) =>
      isKnown || when.newRisksExcept.includes(kind) ? [] : kind,
    );

  assert.deepEqual(await listHarms(`pause ${at("cronjob/report")}`), []);
  assert.deepEqual(await listHarms(patch("cronjob/report", { spec: { schedule: "* 2 * * *" } })), ["schedule-change"]);
});

test("a budget is judged with the replicas that the same manifest sets", async () => {
  const budget = object("policy/v1", "PodDisruptionBudget", at("stock"), {
    spec: { minAvailable: 2, selector: { matchLabels: { app: "stock" } } },
  });
  const harmsWith = async (replicas) => {
    const items = [app("stock", { replicas }), budget];
    return harmsOf(await plan("apply --force-conflicts", { apiVersion: "v1", kind: "List", items }));
  };

  assert.deepEqual(await harmsWith(3), []);
  assert.deepEqual(await harmsWith(1), [
    "medium pdb-blocks: PodDisruptionBudget stock lets no pod go. No node that runs its 1 pod can be drained.",
  ]);
});

test("a rollout that can't finish is not said to replace every pod", async () => {
  const { risks } = await plan(patch("daemonset/agent", template({ spec: { nodeSelector: { gpu: "yes" } } })));
  const says = (wanted) => risks.find(({ kind }) => kind === wanted).says;
  assert.equal(says("outage"), `DaemonSet agent leaves each node that it runs on, and deletes its ${agents} pods.`);
  assert.equal(says("all-pods-restart"), "Its controller tries to replace every pod.");
});

test("the card of a pod's change does not say that its workload may overwrite it", async () => {
  const [pod] = harness.sample.objects.list("Pod", "lab").filter(({ metadata }) => metadata.name === "solo-0");
  assert.deepEqual(controllerNotes(pod, "update"), [
    "StatefulSet solo controls solo-0. A pod that replaces it lacks this change.",
  ]);
});

test("a Service whose last route goes to another backend is affected, and so is that backend", async () => {
  const planned = await plan(patch("ingress/gate", { spec: gate("stock") }));
  assert.deepEqual(
    placesOf(planned).map(({ kind, name }) => `${kind}/${name}`),
    ["deployment.apps/stock", "service/solo"],
  );
});

test("a new ConfigMap affects the workloads that already refer to it", async () => {
  harness.sample.objects.put(
    app("waiting", { container: { envFrom: [{ configMapRef: { name: "extra", optional: true } }] } }),
  );
  const planned = await plan("apply", object("v1", "ConfigMap", at("extra"), { data: { URL: "elsewhere" } }));
  assert.deepEqual(
    placesOf(planned).map(({ name }) => name),
    ["waiting"],
  );
});

test("a Secret that another object of the change may create is an unknown, and no harm", async () => {
  const reader = app("stock", { container: { envFrom: [{ secretRef: { name: "stock-db" } }] } });
  const maker = object("db.example/v1", "Database", at("db"), {
    spec: { target: { name: "stock-db" } },
  });
  const harmsWith = async (...items) =>
    harmsOf(await plan("apply --force-conflicts", { apiVersion: "v1", kind: "List", items }));

  assert.match(String(await harmsWith(reader)), /^high cannot-start/);
  assert.deepEqual(await harmsWith(maker, reader), [
    "high secret-reference: A secret goes into the variables of stock (from Secret stock-db).",
    "low unknown-effect: Deployment stock needs Secret stock-db, which does not exist yet. Another object of this change may create it.",
  ]);
});

test("to delete all pods that an operator runs is an outage of its resource, and one of two is not", async () => {
  const { objects } = harness.sample;
  objects.put(object("db.example/v1", "Database", at("db"), { spec: {} }));
  const [{ apiVersion, kind, metadata }] = objects.list("Database", "lab");
  const ownerReferences = [{ apiVersion, kind, name: "db", uid: metadata.uid, controller: true }];
  for (const name of ["db-1", "db-2"])
    objects.put({
      ...object("v1", "Pod", at(name), { spec: { containers: [{ name: "db", image: "db:1" }] } }),
      metadata: { name, namespace: "lab", ownerReferences },
      status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
    });

  assert.deepEqual(harmsOf(await plan(`delete ${at("pod/db-1")}`)), []);
  assert.match(
    harmsOf(await plan(`delete ${at("pod/db-1")} ${at("pod/db-2")}`))[0],
    /^high outage: No pod of Database db is left/,
  );
});

test("the pods of an operator's deleted resource are not taken to come back behind their Service", async () => {
  const { objects } = harness.sample;
  const putDatabase = (name, { ownsService }) => {
    objects.put(object("db.example/v1", "Database", at(name), { spec: {} }));
    const { apiVersion, kind, metadata } = objects.list("Database", "lab").find((one) => one.metadata.name === name);
    const ownerReferences = [{ apiVersion, kind, name, uid: metadata.uid, controller: true }];
    objects.put({ ...service(name), metadata: { name, namespace: "lab", ...(ownsService && { ownerReferences }) } });
    objects.put({
      ...object("v1", "Pod", at(name), { spec: { containers: [{ name: "db", image: "db:1" }] } }),
      metadata: { name, namespace: "lab", labels: { app: name }, ownerReferences },
      status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
    });
  };
  const aboutServices = async (name) =>
    harmsOf(await plan(`delete ${at(`database/${name}`)}`)).filter((harm) => harm.includes("Service"));

  putDatabase("orders", { ownsService: false });
  assert.deepEqual(await aboutServices("orders"), ["high outage: Service orders would select 0 pods, now 1."]);
  putDatabase("carts", { ownsService: true });
  assert.deepEqual(await aboutServices("carts"), []);
});

test("each way to lose a StatefulSet's claims lists them, and no undo promises their data", async () => {
  const claimsOf = (planned) =>
    placesOf(planned).flatMap(({ kind, name }) => (kind === "persistentvolumeclaim" ? name : []));
  const scaled = await plan(`scale ${at("ledger")} 1`);
  assert.deepEqual(claimsOf(scaled), ["data-ledger-1"]);
  assert.equal(scaled.undo.says, "Scale back to 2. That restores no data");

  assert.deepEqual(claimsOf(await plan(patch("hpa/ledger", { spec: { maxReplicas: 1 } }))), ["data-ledger-1"]);
  assert.deepEqual(claimsOf(await plan(`delete ${at("statefulset/ledger")}`)), ["data-ledger-0", "data-ledger-1"]);
  assert.deepEqual(claimsOf(await plan(`delete ${at("statefulset/ledger")} --cascade orphan`)), []);
  assert.deepEqual(claimsOf(await plan(`scale ${at("ledger")} 3`)), []);
});

test("Guarantee (approvals): A new kind of harm voids the votes, and other numbers don't", async () => {
  const harmful = await plan(`scale ${at("till")} 0`);
  const harmless = { ...harmful, risks: harmful.risks.filter(({ kind }) => kind !== "outage") };
  assert.notEqual(boundToDeleted(harmless, harmful).digest, harmful.digest);

  const recounted = { ...harmful, risks: harmful.risks.map((risk) => ({ ...risk, says: "Other numbers." })) };
  assert.equal(boundToDeleted(recounted, harmful).digest, harmful.digest);
});

test("Guarantee (approvals): A further deleted claim voids the votes", async () => {
  const fresh = await plan(`delete ${at("statefulset/ledger")}`);
  const without = (isLeftOut) => ({
    ...fresh,
    affects: { written: placesOf(fresh).filter((place) => !isLeftOut(place)) },
  });
  const oneClaim = without(({ name }) => name === "data-ledger-1");
  assert.notEqual(boundToDeleted(oneClaim, fresh).digest, fresh.digest);
  assert.equal(
    boundToDeleted(
      without(({ kind }) => kind === "pod"),
      fresh,
    ).digest,
    fresh.digest,
  );
});

test("the forecast of a restart, a rollback, a new image or more replicas lists nothing", async () => {
  for (const text of [
    `restart ${at("till")}`,
    "rollback shop/checkout",
    `set image ${at("till")} till=registry.example/till:2`,
    `scale ${at("till")} 5`,
  ]) {
    const seen = harness.sample.requests().length;
    await plan(text);
    const listed = harness.sample
      .requests()
      .slice(seen)
      .filter(({ path }) => /\/(?:pods|services|nodes|ingresses)$/.test(path));
    assert.deepEqual(listed, [], text);
  }
});

test("all nodes are listed only if none of the first twenty takes the pods", async () => {
  const { objects } = harness.sample;
  const { status } = objects.get({ kind: "Node", name: "node-1" });
  for (let index = 10; index < 40; index += 1) objects.put(object("v1", "Node", `spare-${index}`, { status }));
  objects.put(object("v1", "Node", "tail", { status }, { labels: { pool: "tail" } }));

  await plan(`patch node/node-1 -p '{"spec":{"taints":[{"key":"disk","effect":"NoExecute"}]}}'`);
  // The forecast starts after the dry run.
  const requests = harness.sample.requests();
  const ofForecast = requests.slice(requests.findLastIndex(({ method }) => method === "PATCH"));
  const lists = ofForecast.filter(({ path, query }) => path.endsWith("/nodes") && !query.has("watch"));
  assert.deepEqual(
    lists.map(({ query }) => query.get("limit")),
    ["20"],
  );

  const moved = await plan(patch("deployment/stock", template({ spec: { nodeSelector: { pool: "tail" } } })));
  assert.deepEqual(harmsOf(moved), []);
});

test("a changed ConfigMap affects its users and those that Reloader restarts by its name, and no other", async () => {
  const reloaded = app("reloaded");
  const annotations = { "configmap.reloader.stakater.com/reload": "fla.*" };
  harness.sample.objects.put({ ...reloaded, metadata: { ...reloaded.metadata, annotations } });

  const planned = await plan(patch("configmap/flags", { data: { FAST: "0" } }));
  const names = placesOf(planned).map(({ name }) => name);
  assert.deepEqual([...new Set(names)].toSorted(), ["reloaded", "solo"]);
});
