// Tests that `describe` shows the key facts of common kinds first and omits bookkeeping fields.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { networkPolicyParts } from "../../src/commands/cluster/pages/network-policy.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { message } from "../../src/core/messages/message.ts";
import { podRequestTotal } from "../../src/kubernetes/pod-requests.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";
import { plainTextOf } from "./make.ts";

const shop = (apiVersion: string, kind: string, name: string, more: object) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop" },
  ...more,
});

let bench: VerbHarness;
before(async () => {
  bench = await openVerbHarness({}, [
    shop("v1", "ResourceQuota", "team", {
      spec: { hard: { "requests.cpu": "10", pods: "20" } },
      status: { hard: { "requests.cpu": "10", pods: "20" }, used: { "requests.cpu": "2500m", pods: "20" } },
    }),
    shop("networking.k8s.io/v1", "NetworkPolicy", "cart", {
      spec: {
        podSelector: { matchLabels: { "app.kubernetes.io/name": "cart" } },
        ingress: [
          {
            from: [{ podSelector: { matchLabels: { "app.kubernetes.io/name": "checkout" } } }],
            ports: [{ port: 8080, protocol: "TCP" }],
          },
        ],
      },
    }),
  ]);
});
after(() => bench.close());

const bookkeeping = /managedFields|resourceVersion|uid:|apiVersion/;

const table: readonly (readonly [string, ...RegExp[]])[] = [
  [
    "describe node/node-1",
    /^production:node\/node-1\nReady\n/m,
    /Taints: none/,
    /\| % \| REQUESTED \| ALLOCATABLE\nCPU \| \d+% \| [1-9]\d*m \| 3920m\nMemory \| \d+% \| [1-9]\d*Mi \| 14792Mi\nPods \| \d+% \| [1-9]\d* \| 110/,
  ],
  [
    "describe shop/svc/payments",
    /Endpoints: 3 ready\n/,
    /Selector: app\.kubernetes\.io\/name=payments \(3 pods\)/,
    /Ports: http 80 → 8080\/TCP/,
    /ADDRESS \| READY \| POD \| NODE\n[\d.]+ \| yes \| payments-/,
  ],
  ["describe shop/svc/checkout", /Endpoints: \d ready, \d not ready\n/, /NODE\n[\d.]+ \| no \| checkout-/],
  ["describe shop/endpoints/payments", /3 endpoints: 3 ready/, /Ports: http 8080\/TCP/],
  ["describe shop/endpointslice/payments-slice", /3 endpoints: 3 ready/, /Service: payments/],
  [
    "describe shop/ingress/shop",
    /ENDPOINTS \| ADDRESS \| SERVICE\n\d ready.* \| shop\.acme\.example\/checkout \| checkout:80/,
    /TLS: /,
  ],
  ["describe shop/quota/team", /Used up: pods\n.*\npods \| 20 \| 20 \| 100%\nrequests\.cpu \| 2500m \| 10 \| 25%/],
  [
    "describe shop/netpol/cart",
    /Applies to app\.kubernetes\.io\/name=cart \(3 pods\)\./,
    /Incoming traffic: only from pods with app\.kubernetes\.io\/name=checkout of this namespace on port 8080\/TCP\./,
    /Outgoing traffic: not restricted by this policy\./,
  ],
];

for (const [command, ...says] of table)
  test(command, async () => {
    const answer = await bench.read(command);
    for (const one of says) assert.match(answer, one);
    assert.doesNotMatch(answer, bookkeeping);
    assert.match(answer, /The whole object: \/ops describe production:\S+ --yaml/);
    assert.match(await bench.read(`${command} --yaml`), /apiVersion/);
  });

test("a node that is cordoned, tainted or in trouble says so first", async () => {
  const node = { kind: "Node", name: "node-3" };
  const taints = [{ key: "gpu", value: "yes", effect: "NoSchedule" }];
  bench.sample.objects.edit(node, { spec: { unschedulable: true, taints } });
  const answer = await bench.read("describe node/node-3");
  assert.match(answer, /Cordoned: it takes no new pods\.\nTaints: gpu=yes:NoSchedule/);
});

const policy = (spec: JsonObject): string =>
  plainTextOf(message("", networkPolicyParts({ metadata: { name: "p" }, spec }, [])));

test("a network policy is read as Kubernetes reads it: what has no rule is closed, what has an empty one is open", () => {
  const closed = policy({ podSelector: {}, policyTypes: ["Ingress", "Egress"] });
  assert.match(
    closed,
    /Applies to all pods \(0 pods\)\.\nIncoming traffic: none allowed\.\nOutgoing traffic: none allowed\./,
  );
  assert.match(policy({ podSelector: {}, ingress: [{}] }), /Incoming traffic: all allowed\./);
  const egress = [
    { to: [{ ipBlock: { cidr: "10.0.0.0/8", except: ["10.1.0.0/16"] } }, { namespaceSelector: {} }] },
    { ports: [{ port: 53, protocol: "UDP" }] },
  ];
  assert.match(
    policy({ podSelector: {}, egress }),
    /Outgoing traffic: only to 10\.0\.0\.0\/8 except 10\.1\.0\.0\/16 or all pods of all namespaces; or to anywhere on port 53\/UDP\./,
  );
});

test("a pod requests its containers together, or its largest start with the sidecars before it", () => {
  const cpu = (amount: string, more: JsonObject = {}): JsonObject => ({
    resources: { requests: { cpu: amount } },
    ...more,
  });
  const initContainers = [cpu("100m", { restartPolicy: "Always" }), cpu("1")];
  const request = (spec: JsonObject) => Math.round(podRequestTotal({ spec }, "cpu") * 1000);
  assert.equal(request({ initContainers, containers: [cpu("200m"), cpu("300m")] }), 1100);
  assert.equal(request({ initContainers, containers: [cpu("2")], overhead: { cpu: "50m" } }), 2150);
});
