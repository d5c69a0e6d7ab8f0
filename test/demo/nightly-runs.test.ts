// Tests that the demo's healthy CronJobs never look late, however long the demo has run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import { seedDemo } from "../../demo/cluster/seed/demo.ts";
import { recordNightlyRuns } from "../../demo/nightly-runs.ts";
import { dayMs } from "../../src/core/time/duration.ts";
import { jobSeries } from "../../src/features/watches/topics/jobs/job-series.ts";
import { nextDue } from "../../src/features/watches/topics/jobs/late.ts";

test("the CronJob invoices has not missed a start after three nights", async (t) => {
  const sample = await startSampleCluster({ name: "production", seed: seedDemo, tokens: {} });
  t.after(() => sample.stop());
  const later = Date.now() + 3 * dayMs;
  const nextStart = () => {
    const ref = { kind: "CronJob", namespace: "shop", name: "invoices" };
    const [{ timetables }] = jobSeries([{ ref, object: sample.objects.get(ref) }], []);
    return nextDue(timetables[0], []).at;
  };
  assert.ok(nextStart() < later);
  recordNightlyRuns(sample.objects, later);
  assert.ok(nextStart() > later);
});
