// Tests which changes of a workload have the risk privilege-gain.
import assert from "node:assert/strict";
import { test } from "node:test";
import { riskFactsOf } from "../../../src/approvals/risks/risks.ts";
import { change } from "./make.ts";
import { gains, logAgent, noGains, workloadOf } from "./privilege-samples.ts";

function isGain(before: object | null, after: object): boolean {
  const old = before === null ? null : workloadOf("DaemonSet", "it", before);
  return riskFactsOf([change(old, workloadOf("DaemonSet", "it", after))]).some(({ kind }) => kind === "privilege-gain");
}

test("a workload gains each privilege that it did not have", () => {
  for (const [name, before, after] of gains) assert.ok(isGain(before, after), name);
  assert.ok(isGain(null, logAgent), "a new workload");
});

test("other code, or fewer privileges, are no gain", () => {
  for (const [name, before, after] of noGains) assert.ok(!isGain(before, after), name);
});
