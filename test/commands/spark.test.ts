// Tests the Spark verbs' plans, answers and refusals, and the risks of an applied application.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { asObject, type JsonObject } from "../../demo/cluster/json.ts";
import { seedSpark, sparkApplication, sparkDefinitions } from "../../demo/spark/seed.ts";
import { riskFactsOf } from "../../src/approvals/risks/risks.ts";
import { mapAt } from "../../src/core/json/json.ts";
import { objectChanges } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { openVerbHarness } from "./harness.ts";
import { plainTextOf } from "./make.ts";

function app(name: string, more: JsonObject, needs = "for ever"): JsonObject {
  const usual = sparkApplication(name, needs);
  return { ...usual, spec: { ...asObject(usual.spec), ...more } };
}

const bench = await openVerbHarness({}, sparkDefinitions);
after(() => bench.close());
seedSpark(bench.sample.objects);
const privileged = { driver: { securityContext: { privileged: true } } };
for (const one of [
  app("stream", {}),
  app("limited", { executor: { memory: "4g", memoryLimit: "6g" } }),
  app("elastic", { dynamicAllocation: { enabled: true, minExecutors: 4, maxExecutors: 20 } }),
  app("wrong", { executor: { memory: "4Gi" } }),
  app("powerful", privileged),
  app("asleep", { ...privileged, suspend: true }),
])
  bench.sample.objects.put(one);
bench.sample.advance(60_000);

async function planned(text: string, manifest?: JsonObject) {
  const plan = await bench.plan(text, manifest && JSON.stringify(manifest));
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
}
const specAfter = async (text: string) => mapAt(objectChanges((await planned(text)).changes)[0]?.after, "spec");
const risksOf = async (text: string, manifest?: JsonObject) => riskFactsOf((await planned(text, manifest)).changes);

test("a re-run keeps the limit above the request, and the bounds of dynamic allocation in order", async () => {
  assert.deepEqual((await specAfter("spark rerun limited --executor-overhead 4096")).executor, {
    memory: "4g",
    memoryOverhead: "4g",
    memoryLimit: "8g",
  });
  assert.deepEqual((await specAfter("spark rerun elastic --executors 2")).dynamicAllocation, {
    enabled: true,
    minExecutors: 2,
    initialExecutors: 2,
    maxExecutors: 2,
  });
  assert.equal(mapAt(await specAfter("spark rerun wrong --executor-memory 4G"), "executor").memory, "4g");
});

test("a refusal names the value and what to type", async () => {
  const refusals = {
    "spark rerun stream --executor-memory 1.5g": /“1\.5g” can't be the executor heap.*1536m/s,
    "spark rerun stream --driver-memory 4": /“4” can't be the driver heap.*from 450m/s,
    "spark rerun stream --image ../x": /not the name of an image/,
    "spark rerun wrong": /executor\.memory is “4Gi”/,
    "spark rerun asleep": /is suspended.*\/ops spark resume/s,
    "spark suspend asleep": /already suspended/,
    "spark suspend orders-rollup": /has ended as FAILED/,
    "spark resume orders-rollup": /\/ops spark rerun/,
    "spark resume stream": /is not suspended/,
    "spark kill orders-rollup": /no run to kill/,
    "spark kill daily-revenue": /no run to kill/,
  };
  for (const [text, words] of Object.entries(refusals)) {
    const answer = await bench.plan(text);
    assert.match(isRefusal(answer) ? plainTextOf(answer) : answer.title, words, text);
  }
  assert.match(await bench.read("spark logs stream --executor 9"), /no executor 9.*\/ops spark executors/s);
  assert.match(await bench.read("spark logs daily-revenue"), /has no run yet/);
});

test("killing a schedule deletes its running runs, and nothing else", async () => {
  const { objects } = bench.sample;
  const { uid } =
    objects.get({ kind: "ScheduledSparkApplication", namespace: "data", name: "daily-revenue" })?.metadata ?? {};
  const ownerReferences = [
    { apiVersion: "sparkoperator.k8s.io/v1beta2", kind: "ScheduledSparkApplication", name: "daily-revenue", uid },
  ];
  for (const [name, needs] of [
    ["daily-1", "driver heap 1g"],
    ["daily-2", "for ever"],
  ] as const)
    objects.put({ ...sparkApplication(name, needs), metadata: { name, namespace: "data", ownerReferences } });
  bench.sample.advance(60_000);
  const { changes } = await planned("spark kill daily-revenue");
  assert.deepEqual(
    objectChanges(changes).map(({ operation, object }) => `${operation} ${object.name}`),
    ["delete daily-2"],
  );
});

test("`apply` waits for a new run only where the operator starts one", async () => {
  const goal = async (manifest: JsonObject) => {
    const [first] = (await planned("apply --conflicts take", manifest)).goals;
    return first?.kind === "status" ? first.expected.until : first?.kind;
  };
  assert.equal(await goal(app("new", {})), "running");
  assert.equal(await goal(app("stream", { arguments: ["x"] })), "running");
  assert.equal(await goal(app("stream", { suspend: true })), "suspended");
  assert.equal(await goal(app("stream", { timeToLiveSeconds: 60 })), "present");
  assert.equal(await goal(app("asleep", { ...privileged, suspend: false })), "running");
});

test("Guarantee (delivery): A Spark application is checked for the same risks as any pod, wherever its spec defines the pod settings", async () => {
  const cases: readonly (readonly [JsonObject, string, RegExp])[] = [
    [privileged, "pod-privileged", /privileged/],
    [
      { executor: { sidecars: [{ name: "a", image: "a:1", securityContext: { privileged: true } }] } },
      "pod-privileged",
      /privileged/,
    ],
    [{ executor: { hostNetwork: true } }, "host-namespace", /hostNetwork/],
    [{ sparkConf: { "spark.kubernetes.executor.volumes.hostPath.x.options.path": "/etc" } }, "host-path", /\/etc/],
    [
      { driver: {}, sparkConf: { "spark.kubernetes.authenticate.driver.serviceAccountName": "admin" } },
      "service-account-power",
      /admin/,
    ],
    [{ sparkConf: { "spark.kubernetes.driver.podTemplateFile": "s3a://x/y.yaml" } }, "runs-code", /does not show/],
    [{ image: "spark:latest" }, "mutable-tag", /spark:latest/],
  ];
  for (const [more, kind, words] of cases) {
    const one = app("new", more);
    for (const manifest of [
      one,
      { ...one, kind: "ScheduledSparkApplication", spec: { schedule: "@daily", template: one.spec } },
    ])
      assert.ok(
        (await risksOf("apply", manifest)).some((risk) => risk.kind === kind && words.test(risk.says)),
        kind,
      );
  }
  const high = async (text: string, manifest?: JsonObject) =>
    (await risksOf(text, manifest))
      .filter(({ level }) => level === "high")
      .map(({ kind, isKnown }) => `${kind} ${isKnown ? "known" : "new"}`);
  assert.deepEqual(await high("apply", app("new", {})), []);
  assert.deepEqual(await high("spark rerun powerful --driver-memory 4g"), ["pod-privileged known"]);
  assert.deepEqual(await high("spark rerun powerful --image other:1"), ["pod-privileged new"]);
  assert.deepEqual(await high("spark resume asleep"), ["pod-privileged known"]);
  assert.deepEqual(await high("spark suspend powerful"), []);
});
