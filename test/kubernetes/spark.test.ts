// Tests parsing of Spark's units and settings, the advice given, and the verification of results.
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatHourlyCost, formatRunCost } from "../../src/commands/spark/applications/cost.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { sparkJudge } from "../../src/kubernetes/judges/spark.ts";
import { adviceFor, memoryFormula } from "../../src/kubernetes/spark/advice.ts";
import { sparkMiB } from "../../src/kubernetes/spark/memory.ts";
import { runSize } from "../../src/kubernetes/spark/size.ts";

test("memory is read in Spark's units, and what Spark refuses is not guessed", () => {
  const read = {
    "4g": 4096,
    "4G": 4096,
    " 4GB ": 4096,
    "512m": 512,
    "2048": 2048,
    "1t": 1_048_576,
    "2048k": 2,
    "1048576b": 1,
  };
  for (const [text, mib] of Object.entries(read)) assert.equal(sparkMiB(text), mib, text);
  for (const text of ["1.5g", "4Gi", "", "-1g", "4 g", "g", "1e3"]) assert.equal(sparkMiB(text), null, text);
  assert.deepEqual(runSize({ executor: { memory: "4Gi" } }).misread, [
    "executor.memory is “4Gi”, but Spark needs a whole number with a unit, such as 4g or 1536m.",
  ]);
});

test("an executor's memory comes from fields, sparkConf and defaults, in the order that Spark gets them", () => {
  const executor = { memory: "10g" };
  const offHeap = { "spark.memory.offHeap.size": "1073741824", "spark.executor.pyspark.memory": "512" };
  const cases: readonly (readonly [JsonObject, string])[] = [
    [{}, "1g heap + 384m overhead = 1408m"],
    [{ executor }, "10g heap + 1g overhead = 11g"],
    [{ executor, type: "Python" }, "10g heap + 4g overhead = 14g"],
    [{ executor, type: "R", memoryOverheadFactor: "0.2" }, "10g heap + 2g overhead = 12g"],
    [
      { executor, memoryOverheadFactor: "0.2", sparkConf: { "spark.kubernetes.memoryOverheadFactor": "0.3" } },
      "10g heap + 3g overhead = 13g",
    ],
    [
      {
        executor,
        sparkConf: { "spark.kubernetes.memoryOverheadFactor": "0.3", "spark.executor.memoryOverheadFactor": "0.5" },
      },
      "10g heap + 5g overhead = 15g",
    ],
    [
      { executor, sparkConf: { "spark.executor.memory": "2g", "spark.executor.memoryOverhead": "100" } },
      "10g heap + 100m overhead = 10340m",
    ],
    [{ sparkVersion: "4.0.0", sparkConf: { "spark.executor.minMemoryOverhead": "1g" } }, "1g heap + 1g overhead = 2g"],
    [
      { sparkVersion: "3.5.3", sparkConf: { "spark.executor.minMemoryOverhead": "1g" } },
      "1g heap + 384m overhead = 1408m",
    ],
    [{ executor, sparkConf: offHeap }, "10g heap + 1g overhead = 11g"],
    [
      { executor, type: "Python", sparkConf: { ...offHeap, "spark.memory.offHeap.enabled": "True" } },
      "10g heap + 4g overhead + 1g off-heap + 512m Python = 15872m",
    ],
  ];
  for (const [spec, formula] of cases)
    assert.equal(memoryFormula(runSize(spec).executor), formula, JSON.stringify(spec));
});

test("advice doubles the part that was short, and counts what a memoryLimit gave", () => {
  const { driver, executor } = runSize({ driver: { memory: "4g" }, executor: { memory: "4g", memoryLimit: "6g" } });
  assert.equal(adviceFor("driver", "heap", driver).flags, "--driver-memory 8g");
  assert.equal(
    adviceFor("driver", "overhead", driver).formula,
    "Advice: driver overhead = 2 × 409m, rounded up to a multiple of 256m = 1g.",
  );
  assert.equal(adviceFor("executor", "overhead", executor).flags, "--executor-overhead 4g");
});

test("the cost is of what pods request, and a range under dynamic allocation", () => {
  const prices = { currency: "EUR", cpuHour: 1, memoryGiBHour: 0.5, gpuHour: 10 };
  const pod = { memory: "1g", memoryOverhead: "1g" };
  const cost = (more: JsonObject) =>
    formatRunCost(runSize({ driver: pod, executor: { ...pod, instances: 3 }, ...more }), prices, 2);
  assert.equal(cost({}), "16.00 EUR");
  assert.equal(cost({ executor: { ...pod, cores: 4, coreRequest: "500m", gpu: { quantity: 1 } } }), "27.00 EUR");
  assert.equal(
    cost({ dynamicAllocation: { enabled: true, minExecutors: 1, maxExecutors: 9 } }),
    "8.00 EUR to 40.00 EUR",
  );
  assert.equal(cost({ dynamicAllocation: { maxExecutors: 9 } }), "16.00 EUR");
  assert.equal(
    cost({ dynamicAllocation: { maxExecutors: 9 }, sparkConf: { "spark.dynamicAllocation.enabled": "true" } }),
    "at least 4.00 EUR",
  );
  assert.equal(
    formatHourlyCost(runSize({ driver: pod, executor: pod }), prices),
    "An hour costs 4.00 EUR: 2 cores × 1 + 4 GiB × 0.5.",
  );
  assert.match(formatHourlyCost(runSize({}), null), /no section prices/);
});

test("the judge believes only the status of a new submission, and never repeats the operator's error", () => {
  const errorMessage = "failed to submit: s3a://key:hunter2@bucket";
  const read = (state: string, submissionID: string, expected: JsonObject, suspend = false) =>
    sparkJudge.read(
      { spec: { suspend }, status: { submissionID, applicationState: { state, errorMessage } } },
      { from: "a", name: "x", ...expected },
    );
  const kinds = (id: string, until: string, suspend = false) =>
    ["SUBMITTED", "RUNNING", "FAILING", "FAILED", "COMPLETED", "SUSPENDED"]
      .map((state) => read(state, id, { until }, suspend).kind)
      .join(" ");
  assert.equal(kinds("a", "completed"), "running running running running running running");
  assert.equal(kinds("b", "completed"), "running running running failed succeeded running");
  assert.equal(kinds("b", "running"), "running succeeded running failed succeeded running");
  assert.equal(kinds("a", "suspended", true), "running running running failed failed succeeded");
  assert.doesNotMatch(read("FAILED", "b", { until: "completed" }).message, /hunter2/);
  const planned = (status: JsonObject) => sparkJudge.read({ status }, { until: "scheduled" }).kind;
  assert.deepEqual([{}, { scheduleState: "Scheduled" }, { scheduleState: "FailedValidation" }].map(planned), [
    "running",
    "succeeded",
    "failed",
  ]);
});
