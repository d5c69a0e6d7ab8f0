// Tests that the demo's fake systems show checkout failing from its bad release until the rollback.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import { DEMO_BROKEN_IMAGES, seedDemo } from "../../demo/cluster/seed/demo.ts";
import { GOOD_CHECKOUT } from "../../demo/cluster/seed/shop.ts";
import { sampleTraces } from "../../demo/fakes/system/sample-traces.ts";
import { outageIn } from "../../demo/outage.ts";

const startMs = Date.parse("2026-03-02T09:00:00Z");
const minute = 60_000;

test("checkout is in trouble from its release on, and no longer once that has no pods", async (t) => {
  const cluster = await startSampleCluster({
    clock: { kind: "stepped", startMs },
    seed: seedDemo,
    tokens: {},
    brokenImages: DEMO_BROKEN_IMAGES,
  });
  t.after(() => cluster.stop());
  cluster.advance(2 * minute);
  const where = { kind: "Deployment", namespace: "shop", name: "checkout" };
  assert.equal(cluster.objects.get(where)?.metadata.annotations?.["deployment.kubernetes.io/revision"], "42");
  assert.deepEqual(outageIn(cluster.objects), { fromMs: startMs, untilMs: null });
  cluster.objects.edit(where, {
    spec: { template: { spec: { containers: [{ name: "checkout", image: GOOD_CHECKOUT }] } } },
  });
  cluster.advance(5 * minute);
  const { fromMs, untilMs } = outageIn(cluster.objects) ?? {};
  assert.equal(fromMs, startMs);
  assert.ok(typeof untilMs === "number" && untilMs > startMs + 2 * minute && untilMs < startMs + 4 * minute);
  cluster.advance(60 * minute);
  assert.equal(outageIn(cluster.objects)?.untilMs, untilMs);
});

test("traces fail in checkout while its trouble lasts, and neither before nor after", () => {
  const trouble = { fromMs: startMs, untilMs: startMs + 20 * minute };
  const failed = sampleTraces({ fromMs: startMs - 20 * minute, untilMs: startMs + 40 * minute, trouble })
    .flat()
    .filter(({ hasFailed }) => hasFailed);
  assert.deepEqual([...new Set(failed.map(({ service }) => service))], ["checkout"]);
  assert.ok(failed.every((span) => span.startMs >= trouble.fromMs && span.startMs < trouble.untilMs));
});
