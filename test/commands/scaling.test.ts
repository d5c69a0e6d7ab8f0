// Tests the plans and refusals of `autoscale` and `expand` on the sample cluster.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { scaledObjectDefinition } from "../../demo/cluster/controllers/keda.ts";
import { claimSpec, storageClass } from "../../demo/cluster/seed/volumes.ts";
import { statefulSet } from "../../demo/cluster/seed/workload.ts";
import { objectChanges, type Plan } from "../../src/core/records/plan.ts";
import { fixesOf, isRefusal } from "../../src/core/refusal.ts";
import { openVerbHarness } from "./harness.ts";
import { refusedAs } from "./make.ts";
import { claim, hpa, ownedByOperator, quota, scaledObject, web } from "./scaling-objects.ts";

const denied = new Set<string>();
const checks = { denies: (_verb, _places, { kind }) => (denied.has(kind) ? "A rule denies it." : null) };
const harness = await openVerbHarness({ checks }, [scaledObjectDefinition]);
after(() => harness.close());
const { objects } = harness.sample;
const paused = { annotations: { "autoscaling.keda.sh/paused": "true" } };
const ofArgo = { "argocd.argoproj.io/instance": "db", "app.kubernetes.io/managed-by": "Helm" };
const ledger = statefulSet({ namespace: "shop", name: "ledger", image: "db:1", replicas: 0, storage: "5Gi" });
const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claimSpec("5Gi") }];
for (const object of [
  ...["twice", "queue", "idle", "held", "theirs"].map((name) => web(name)),
  web("off", 0),
  hpa("off", { minReplicas: 2, maxReplicas: 4 }),
  hpa("twice", { maxReplicas: 4 }),
  hpa("twice", { maxReplicas: 8 }, { name: "second" }),
  hpa("theirs", { maxReplicas: 4 }, ownedByOperator),
  hpa("nothing", { maxReplicas: 4 }),
  scaledObject("queue", { minReplicaCount: 2 }),
  scaledObject("idle", { idleReplicaCount: 0, minReplicaCount: 2, maxReplicaCount: 5 }),
  scaledObject("held", { minReplicaCount: 1 }, paused),
  {
    ...ledger,
    spec: { ...ledger.spec, volumeClaimTemplates, persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } },
  },
  hpa("ledger", { scaleTargetRef: { apiVersion: "apps/v1", kind: "StatefulSet", name: "ledger" }, maxReplicas: 4 }),
  storageClass("fixed", { allowVolumeExpansion: false }),
  storageClass("late", { volumeBindingMode: "WaitForFirstConsumer" }),
  storageClass("small", { parameters: { maxSize: "50Gi" } }),
  claim("big", "100Gi"),
  claim("fixed", "1Gi", "fixed"),
  claim("unbound", "1Gi", "late"),
  claim("growing", "1Gi"),
  claim("failed", "10Gi", "small"),
  claim("operated", "1Gi", undefined, ownedByOperator),
  claim("data-ledger-0", "5Gi", undefined, { labels: ofArgo }),
  quota(
    "storage",
    { "small.storageclass.storage.k8s.io/requests.storage": "100Gi" },
    { "small.storageclass.storage.k8s.io/requests.storage": "80Gi" },
  ),
  quota("compute", { "requests.cpu": "3" }, { "requests.cpu": "1600m" }),
])
  objects.put(object);
harness.sample.advance(5_000);
for (const [name, storage] of [
  ["growing", "2Gi"],
  ["failed", "80Gi"],
])
  objects.edit(
    { kind: "PersistentVolumeClaim", namespace: "shop", name },
    { spec: { resources: { requests: { storage } } } },
  );
harness.sample.advance(5_000);

async function plan(text: string): Promise<Plan> {
  const planned = await harness.plan(text);
  assert.ok(!isRefusal(planned), JSON.stringify(planned));
  return planned;
}

const calls = ({ changes }: Plan) => objectChanges(changes).map(({ object, call }) => [object.kind.kind, call.body]);
const riskKinds = ({ risks }: Plan) => risks.map(({ kind }) => kind);

test("autoscale patches the HPA, whichever of the two is typed, and names the workload to the policy", async () => {
  for (const target of ["payments", "shop/hpa/payments"]) {
    const planned = await plan(`autoscale ${target} --min 5 --max 9`);
    assert.equal(planned.title, "Autoscale payments in shop on production: minimum from 3 to 5");
    assert.deepEqual(calls(planned), [["HorizontalPodAutoscaler", { spec: { minReplicas: 5 } }]]);
    const [{ object, labels, ...counts }] = planned.affected;
    assert.deepEqual(
      [object.kind.kind, labels.team, counts],
      ["Deployment", "payments", { replicas: 3, scalesTo: [5] }],
    );
    assert.deepEqual(Object.entries(planned.undo.invocation.args).slice(1), [["min", "3"]]);
  }
});

test("Guarantee (execution): The HPA that KEDA keeps is never edited, only its ScaledObject", async () => {
  for (const target of ["shop/deployment/queue", "shop/hpa/keda-hpa-queue", "shop/scaledobject/queue"]) {
    const planned = await plan(`autoscale ${target} --min 0 --max 20`);
    assert.match(planned.title, /minimum from 2 to 0, maximum from 100 to 20$/);
    assert.deepEqual(calls(planned), [["ScaledObject", { spec: { minReplicaCount: 0, maxReplicaCount: 20 } }]]);
    assert.deepEqual(riskKinds(planned), ["scale-to-zero", "scale-down"]);
    assert.equal(planned.undo.invocation.args.max, "default");
    assert.deepEqual(planned.goals[1].expected, { min: 1, max: 20, byKeda: true, wakes: false });
  }
  assert.deepEqual(
    (await plan("autoscale shop/so/held --min 3")).goals.map(({ kind }) => kind),
    ["present"],
  );
});

test("the card says what happens at once", async () => {
  for (const [text, says] of [
    ["payments --min 5", /^payments has 3 replicas now\. It scales up to 5 at once\.$/],
    ["payments --min 1 --max 2", /It scales down to 2 at once/],
    ["payments --max 10", /nothing happens at once\.$/],
    ["payments --max 20", /quota compute \(requests\.cpu\) has room for 10 replicas, fewer than the maximum of 20/],
    ["shop/hpa/off --min 3", /0 replicas now\. Its autoscaler is off until it has some: `\/ops scale \S+off 3`/],
    ["shop/so/idle --min 3", /stays at 0 until there is work, and then starts with 3/],
    ["shop/so/held --min 3", /KEDA is paused.*autoscaling\.keda\.sh\/paused is removed/],
    ["shop/hpa/second --max 9", /also scaled by HorizontalPodAutoscaler twice/],
  ])
    assert.match((await plan(`autoscale ${text}`)).highlights.join(" "), says);
  assert.deepEqual(riskKinds(await plan("autoscale shop/hpa/ledger --max 2")), ["data-loss", "scale-down"]);
});

test("an approval of autoscale holds while the replicas move", async () => {
  const { digest } = await plan("autoscale payments --max 4");
  objects.edit({ kind: "Deployment", namespace: "shop", name: "payments" }, { spec: { replicas: 6 } });
  assert.equal((await plan("autoscale payments --max 4")).digest, digest);
  objects.edit({ kind: "Deployment", namespace: "shop", name: "payments" }, { spec: { replicas: 3 } });
});

test("scale of an autoscaled workload offers the bounds that give the same", async () => {
  for (const [replicas, flags] of [
    [5, "--min 5"],
    [12, "--min 12 --max 12"],
    [2, "--min 2"],
    [0, undefined],
  ])
    assert.equal(
      (await plan(`scale payments ${replicas}`)).offer?.command.replace(/^autoscale \S+payments /, ""),
      flags,
    );
  assert.equal((await plan("scale search 5")).offer, undefined);
});

test("expand patches a StatefulSet's claim directly, and names what stays", async () => {
  const planned = await plan("expand data-cart-0 20Gi");
  assert.deepEqual(calls(planned), [
    ["PersistentVolumeClaim", { spec: { resources: { requests: { storage: "20Gi" } } } }],
  ]);
  assert.equal(planned.undo.kind, "none");
  assert.deepEqual(planned.highlights, [
    "Its use is unknown without a Prometheus that you may read. There is no undo: a volume can't shrink.",
    "The template of StatefulSet cart stays at 10Gi: a new replica gets that size.",
    "Its other claims stay too: data-cart-1 (10Gi), data-cart-2 (10Gi).",
  ]);
  assert.match(planned.offer.command, /^expand \S+data-cart-1 20Gi$/);
  assert.deepEqual(riskKinds(await plan("expand data-ledger-0 49Gi")), []);
  assert.deepEqual(riskKinds(await plan("expand data-ledger-0 50Gi")), ["large-expansion"]);
  assert.match((await plan("expand failed 40Gi")).title, /from 10Gi to 40Gi, in place of 80Gi/);
});

test("slips are refused with their cause, and with the likely command", async () => {
  for (const [text, says, ...fixes] of [
    ["autoscale payments", /^missing-argument: .*--min 3 --max 9`/],
    ["autoscale payments --min 3", /^already-so: .*from 3 to 9/],
    ["autoscale shop/hpa/second --min default", /^already-so: .*from 1 to 8/],
    ["autoscale payments --min 8 --max 4", /--min 8 is above --max 4/, { min: "4", max: "8" }],
    ["autoscale payments --min 10", /above the maximum .* which is 9/, { max: "10" }],
    ["autoscale payments --max 2", /below the minimum .* which is 3/, { min: "2" }],
    ["autoscale shop/so/queue --min 101", /above the maximum .* which is 100/, { max: "101" }],
    ["autoscale payments --min 0", /can't scale to 0.*`\/ops scale \S+ 0`/],
    ["autoscale payments --max default", /no default maximum/],
    ["autoscale payments --max 0", /from 1 to 10000/],
    ["autoscale shop/so/idle --min 0", /idleReplicaCount 0/, { min: "1" }],
    ["autoscale search --max 4", /^no-autoscaler: .*`\/ops apply`.*`\/ops scale /],
    ["autoscale shop/hpa/nothing --max 5", /Deployment nothing, which does not exist/],
    ["autoscale shop/hpa/theirs --max 5", /^operator-owns: Database orders/],
    [
      "autoscale shop/deployment/twice --max 5",
      /has 2 autoscalers/,
      ...["second", "twice"].map((name) => ({ target: `production:shop/horizontalpodautoscaler/${name}` })),
    ],
    ["expand big 100G", /100G is less than the 100Gi.*1Gi is 1\.07G/, { size: "150Gi" }],
    ["expand big 102400Mi", /^already-so: .*has 100Gi already/],
    ["expand big 200", /no unit/, { size: "200Gi" }],
    ["expand big 500m", /thousandths of a byte/, { size: "500Mi" }],
    ["expand big 200GB", /no unit “GB”/, { size: "200Gi" }, { size: "200G" }],
    ["expand big 200gib", /no unit “gib”/, { size: "200Gi" }],
    ["expand big 1,5Ti", /comma/],
    ["expand big +10Gi", /whole new size/],
    ["expand big 100.1Gi", /no whole number of bytes/, { size: "102503Mi" }],
    ["expand big 200Ti", /2048 times.*unit/, { size: "200Gi" }],
    ["expand fixed 2Gi", /^not-expandable: .*StorageClass fixed does not allow/],
    ["expand unbound 2Gi", /^not-expandable: .*is Pending/],
    ["expand growing 3Gi", /^not-expandable: An earlier expansion.*when a pod mounts it/],
    ["expand growing 2Gi", /^not-confirmed: That size is requested already/],
    ["expand failed 80Gi", /^not-confirmed: .*the largest disk has 50Gi.*above 10Gi/],
    ["expand failed 101Gi", /quota storage has no room.*80Gi of 100Gi/, { size: "100Gi" }],
    ["expand operated 2Gi", /^operator-owns: Database orders/],
    ["expand data-cart-0 20Gi --via helm", /StatefulSet cart has made/],
  ]) {
    const refusal = await harness.plan(text);
    assert.match(refusedAs(refusal), says);
    assert.deepEqual(fixesOf(refusal) ?? [], fixes, text);
  }
});

test("neither verb shows a quota that the policy hides from the requester", async (t) => {
  denied.add("resourcequotas");
  t.after(() => denied.clear());
  assert.doesNotMatch((await plan("autoscale payments --max 20")).highlights.join(), /quota/);
  assert.doesNotMatch(JSON.stringify(await harness.plan("expand failed 101Gi")), /80Gi of 100Gi/);
});

test("for a quota, a container that has only a limit requests as much", async () => {
  const limited = web("limited");
  limited.spec.template.spec.containers[0].resources = { limits: { cpu: "1" } };
  for (const object of [limited, hpa("limited", { minReplicas: 2, maxReplicas: 3 })]) objects.put(object);
  assert.match((await plan("autoscale shop/hpa/limited --max 9")).highlights.join(), /compute .* room for \d replicas/);
});
