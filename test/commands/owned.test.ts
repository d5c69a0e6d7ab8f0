// Tests which events belong to a workload: its own, and those of pods named after it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ownershipTest } from "../../src/commands/cluster/workloads/events.ts";
import { kind } from "../dispatch/clusters.ts";
import { refTo } from "./make.ts";

const job = { ...refTo("Deployment"), kind: kind("jobs", "batch", { kind: "Job", shortNames: [] }), name: "report" };
const cronJob = { ...job, kind: kind("cronjobs", "batch", { kind: "CronJob", shortNames: [] }) };

const cases = [
  [refTo("Deployment"), ["Deployment/checkout", "ReplicaSet/checkout-5d8f9c7b64", "Pod/checkout-5d8f9c7b64-x2k9p"]],
  [refTo("StatefulSet"), ["StatefulSet/checkout", "Pod/checkout-0", "Pod/checkout-12"]],
  [refTo("DaemonSet"), ["DaemonSet/checkout", "Pod/checkout-x2k9p"]],
  [job, ["Job/report", "Pod/report-x2k9p", "Pod/report-3-x2k9p"]],
  [cronJob, ["CronJob/report", "Job/report-29384720", "Pod/report-29384720-x2k9p"]],
] as const;
const others = [
  "Pod/checkout-api-0",
  "Pod/checkout-api-x2k9p",
  "ReplicaSet/checkout-api-5d8f9c7b64",
  "Pod/checkouts-x2k9p",
];

for (const [workload, names] of cases)
  test(`a ${workload.kind.kind} owns what is named after it, and nothing of its neighbours`, () => {
    const isMeant = ownershipTest(workload);
    const meant = (name: string, uid = "u1") =>
      isMeant?.({ kind: name.split("/")[0] ?? "", name: name.split("/")[1] ?? "", uid });
    assert.deepEqual(
      names.filter((name) => meant(name) !== true),
      [],
    );
    assert.deepEqual(
      others.filter((name) => meant(name) === true),
      [],
    );
    assert.equal(meant(names[0], "earlier"), false, "an earlier one of the same name is another");
  });

test("what owns nothing is asked about by itself", () => {
  assert.equal(ownershipTest({ ...job, kind: kind("configmaps", "", { kind: "ConfigMap", shortNames: [] }) }), null);
});
