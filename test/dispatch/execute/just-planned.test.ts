// Tests when the plan that a runbook step has just got may stand in for a new one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { digestOf } from "../../../src/core/json/digest.ts";
import type { Clusters } from "../../../src/core/ports/clusters.ts";
import { isStillPlanned, type JustPlanned } from "../../../src/dispatch/execute/just-planned.ts";
import { makePlan, start } from "../../approvals/make.ts";
import { manualClock } from "../../store/samples.ts";

const plan = makePlan("one");

/** The object is at version 7, and reading it takes `readMs`. */
async function ask(noted: Partial<JustPlanned>, readMs = 0): Promise<{ holds: boolean; reads: number }> {
  const clock = manualClock(start);
  let reads = 0;
  const read = async () => {
    reads += 1;
    clock.set(start + readMs);
    return { metadata: { resourceVersion: "7" } };
  };
  const clusters = { get: () => ({ read }) } as unknown as Clusters;
  const note = { at: start, digest: plan.digest, versions: ["7"], ...noted };
  return { holds: await isStillPlanned({ deps: { clock }, clusters }, { plan }, note), reads };
}

test("a plan holds for five seconds, and an older one costs no read", async () => {
  assert.deepEqual(await ask({ at: start - 5_000 }), { holds: true, reads: 1 });
  assert.deepEqual(await ask({ at: start - 5_001 }), { holds: false, reads: 0 });
});

test("a plan does not hold if it gets too old while its objects are read", async () => {
  assert.equal((await ask({}, 5_001)).holds, false);
});

test("a plan does not hold once the clock has gone back behind it", async () => {
  assert.equal((await ask({ at: start + 1 })).holds, false);
});

test("a plan does not hold for another digest, nor for another version of its object", async () => {
  assert.equal((await ask({ digest: digestOf("two") })).holds, false);
  assert.equal((await ask({ versions: ["6"] })).holds, false);
});
