// Tests the plan of `drain`: which pods are evicted, what must be asked for explicitly, and what approvers see.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { objectChanges, type Plan } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { guardedBody } from "../../src/integrations/kubernetes/guard.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";
import { refusedAs } from "./make.ts";

const pod = (name: string, spec: JsonObject = {}): JsonObject => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, namespace: "data", labels: { app: name } },
  spec: { nodeName: "node-1", containers: [{ name: "app", image: "app:v1" }], ...spec },
});
const scratch = { volumes: [{ name: "scratch", emptyDir: {} }] };

let bench: VerbHarness;
before(async () => {
  bench = await openVerbHarness();
});
after(() => bench.close());

const podsOn = (node: string) =>
  ["shop", "data", "monitoring"]
    .flatMap((namespace) => bench.sample.objects.list("Pod", namespace))
    .filter((one) => (one.spec as JsonObject).nodeName === node);

async function planned(text: string): Promise<Plan> {
  const plan = await bench.plan(text);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
}

const linesOf = (plan: Plan) => objectChanges(plan.changes).map(({ call }) => `${call.method} ${call.path}`);

test("the node is cordoned first, then each pod is evicted but those of DaemonSets; planning evicts none", async () => {
  const here = podsOn("node-1");
  const plan = await planned("drain node-1 --ignore-daemonsets because of the kernel update");
  const [first, ...evictions] = linesOf(plan);
  assert.equal(first, "PATCH /api/v1/nodes/node-1");
  const wanted = here
    .filter((one) => !one.metadata.name.startsWith("node-agent"))
    .map(({ metadata: { namespace, name } }) => `POST /api/v1/namespaces/${namespace}/pods/${name}/eviction`);
  assert.deepEqual(evictions.toSorted(), wanted.toSorted());
  assert.ok(wanted.length > 1 && wanted.length < here.length);
  assert.match(evictions.at(-1) ?? "", /payments-/, "the one that has a disruption budget");
  assert.equal(plan.title, `Drain node node-1 on production: evict ${wanted.length} pods`);
  assert.match(plan.notes.join(" "), /not evicted: 1 of DaemonSets\..* 2 other nodes accept new pods/);
  assert.deepEqual(plan.undo.kind === "command" && plan.undo.invocation.verb, "uncordon");
  assert.deepEqual(
    podsOn("node-1").map(({ metadata }) => metadata.deletionTimestamp),
    here.map(() => undefined),
  );
});

test("the grace period is on the card and in each eviction that is sent, and 0 is a forced deletion", async () => {
  for (const seconds of [45, 0]) {
    const plan = await planned(`drain node-1 --grace-period=${seconds}`);
    assert.match(plan.highlights.join(), new RegExp(`gets ${seconds} seconds`));
    assert.equal(
      plan.risks.some(({ kind }) => kind === "forced-deletion"),
      seconds === 0,
    );
    for (const { call } of objectChanges(plan.changes).slice(1)) {
      const sent = guardedBody(call, { fresh: { metadata: { uid: "u", resourceVersion: "1" } }, requestId: "r" });
      assert.deepEqual(JSON.parse(sent).deleteOptions, { gracePeriodSeconds: seconds, preconditions: { uid: "u" } });
    }
  }
  assert.deepEqual((await planned("drain node-1 --grace-period -1")).changes, (await planned("drain node-1")).changes);
});

test("lost data and pods that nothing creates again are asked for by kubectl's flags, and told to approvers", async () => {
  bench.sample.objects.put(pod("lonely"));
  bench.sample.objects.put(pod("lossy", scratch));
  const refused = refusedAs(await bench.plan("drain node-1"));
  assert.match(
    refused,
    /^missing-argument: .*emptyDir data: data\/lossy \(scratch\)\. .* again: data\/lonely, data\/lossy\./,
  );
  assert.match(refused, /`\/ops drain production:node\/node-1 --delete-emptydir-data --force`/);
  assert.match(refusedAs(await bench.plan("drain node-1 --force")), /emptyDir data: data\/lossy/);
  assert.match(refusedAs(await bench.plan("drain node-1 --grace-period 9")), /--force --grace-period 9`/);
  const { risks } = await planned("drain node-1 --force --delete-emptydir-data");
  const said = risks.map(({ kind, level, says }) => `${kind} ${level}: ${says}`).join("\n");
  assert.match(said, /data-loss high: Pod data\/lossy loses its emptyDir data: scratch\./);
  assert.match(said, /deletion high: Pod data\/lonely has no controller/);
  for (const name of ["lonely", "lossy"]) bench.sample.objects.delete({ kind: "Pod", namespace: "data", name });
  bench.sample.advance(60_000);
});

test("a budget that allows no disruption is told with the pods that wait for it, and does not stop the plan", async () => {
  const where = { kind: "PodDisruptionBudget", namespace: "shop", name: "payments" };
  bench.sample.objects.edit(where, { spec: { minAvailable: "100%" } });
  bench.sample.advance(2_000);
  const { risks, digest } = await planned("drain node-1");
  assert.match(
    risks.find(({ kind }) => kind === "pdb-blocks")?.says ?? "",
    /^PodDisruptionBudget shop\/payments allows no disruption now\. It blocks payments-/,
  );
  bench.sample.objects.edit(where, { spec: { minAvailable: 1 } });
  bench.sample.advance(2_000);
  const later = await planned("drain node-1");
  assert.deepEqual([later.risks.some(({ kind }) => kind === "pdb-blocks"), later.digest], [false, digest]);
  const twin = { ...bench.sample.objects.get(where), metadata: { name: "twin", namespace: "shop" } };
  bench.sample.objects.put(twin);
  assert.match(refusedAs(await bench.plan("drain node-1")), /it has two PodDisruptionBudgets, payments and twin/);
  bench.sample.objects.delete({ ...where, name: "twin" });
});
